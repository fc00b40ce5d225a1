"""Valid pictures, because the programs reject damaged ones."""

import struct
import zlib


def png_chunk(body):
    """`body`: the type and the data."""
    return struct.pack(">I", len(body) - 4) + body + struct.pack(">I", zlib.crc32(body))


def png(width=1, height=1, *, level=-1, chunks=()):
    """A black picture with one bit for each pixel. `level`: of zlib. `chunks`: further ones."""
    header = b"IHDR" + struct.pack(">IIB4x", width, height, 1)
    pixels = b"IDAT" + zlib.compress(bytes((1 + (width + 7) // 8) * height), level)
    return b"\x89PNG\r\n\x1a\n" + b"".join(map(png_chunk, (header, *chunks, pixels, b"IEND")))
