# What the small model's server runs in. Weights and server are not in the image: they are installed
# into the volume at /model once, by this image:
#
#   docker build -t decentd-small-model deploy/models
#   docker run --rm -v model:/model decentd-small-model ./install_small_model.sh /model
#   docker run -d -v model:/model decentd-small-model
FROM debian:bookworm-slim
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        ca-certificates libgomp1 libstdc++6 python3 python3-venv \
    && apt-get clean && rm -rf /var/lib/apt/lists/* /var/log/* \
    && groupadd --gid 7401 model \
    && useradd --uid 7401 --gid 7401 --no-create-home --home-dir /model \
        --shell /usr/sbin/nologin model \
    && install -d -o model -g model -m 0755 /model
COPY fetch_small_model.py install_small_model.sh shared_likelihoods.py small_model_server.py \
     /opt/small-model/
USER 7401:7401
WORKDIR /opt/small-model
EXPOSE 8080
HEALTHCHECK --interval=5s --timeout=10s --start-period=120s --retries=3 \
    CMD ["/model/venv/bin/python", "-c", \
         "import small_model_server as s; assert s.is_ready('http://127.0.0.1:8080')"]
CMD ["/model/venv/bin/python", "small_model_server.py", "--model", "/model/model.gguf", \
     "--host", "0.0.0.0", "--port", "8080"]
