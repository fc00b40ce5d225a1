# One decentd node, and decentctl beside it. From the directory of the sources:
#
#   docker build -t decentd -f deploy/Dockerfile .
#
# Nothing here needs BuildKit. The stage `runtime` is everything but the programs: the tests put
# programs into it that were built outside (deploy/compose --bin, deploy/Dockerfile.bin). It comes
# first because the classic builder builds every stage above the one that is asked for.

FROM debian:bookworm-slim AS runtime
COPY deploy/deps.sh /tmp/
RUN /tmp/deps.sh library pdf && apt-get clean \
    && rm -rf /tmp/deps.sh /var/lib/apt/lists/* /var/cache/debconf/*-old /var/log/* \
    # The number is part of the interface: volumes and secrets belong to it.
    && groupadd --gid 7400 decentd \
    && useradd --uid 7400 --gid 7400 --no-create-home --home-dir /var/lib/decentd \
        --shell /usr/sbin/nologin decentd \
    # For two volumes, which begin with this owner: key, configuration and roster in the outer one,
    # the database in the inner one. A lost database is noticed by what lies beside the key.
    && install -d -o decentd -g decentd -m 0700 /var/lib/decentd /var/lib/decentd/data
# The licences of the libraries that are compiled into the programs.
COPY debian/copyright /usr/local/share/doc/decentd/
USER 7400:7400
WORKDIR /var/lib/decentd
ENV DECENTD_CLIENT_CONFIG=/var/lib/decentd/client.yaml
EXPOSE 7400 8400
HEALTHCHECK --interval=5s --timeout=10s --start-period=60s --retries=3 \
    CMD ["decentd", "--health", "--config", "/var/lib/decentd/node.yaml"]
CMD ["decentd", "--config", "/var/lib/decentd/node.yaml"]

FROM debian:bookworm-slim AS build
WORKDIR /source
COPY deploy/deps.sh deploy/
RUN deploy/deps.sh build && apt-get clean && rm -rf /var/lib/apt/lists/*
COPY CMakeLists.txt CMakePresets.json ./
COPY cmake cmake
COPY proto proto
COPY crypto crypto
COPY storage storage
COPY node node
COPY tools tools
COPY deploy/examples/questions.jsonl deploy/examples/
COPY deploy/lib/checks.sh deploy/lib/
# The number of concurrent compilations; default: what the processors and the memory allow.
ARG JOBS=
ARG DECENTD_COMMIT
RUN cmake --preset optimised -DDECENTD_BUILD_TESTS=OFF -DDECENTD_BUILD_BENCH=OFF \
        -DCMAKE_INSTALL_PREFIX=/usr/local \
    && cmake --build --preset optimised \
        -- -j "${JOBS:-$(bash -c '. deploy/lib/checks.sh && build_jobs')}"
# What is only installed comes late, so that a changed page compiles nothing.
COPY CHANGELOG.md LICENSE README.md ./
COPY deploy/examples deploy/examples
RUN DESTDIR=/install cmake --install build/optimised --component decentd --strip

FROM runtime
COPY --from=build /install/ /
