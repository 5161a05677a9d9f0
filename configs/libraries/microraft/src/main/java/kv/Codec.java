package kv;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/** Serialized objects with a length and a checksum, for the network and the journal. */
final class Codec {
  private static final ObjectInputFilter KNOWN_CLASSES = ObjectInputFilter.Config.createFilter(
      "kv.*;io.microraft.**;java.util.*;java.lang.*;!*");

  static byte[] encode(Object object) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var stream = new ObjectOutputStream(bytes)) {
      stream.writeObject(object);
    }
    byte[] body = bytes.toByteArray();
    return ByteBuffer.allocate(8 + body.length).putInt(body.length).putInt(checksum(body))
        .put(body).array();
  }

  /** Throws EOFException at the end of the input, and at an incomplete or damaged record. */
  static Object decode(DataInputStream input) throws IOException, ClassNotFoundException {
    int length = input.readInt();
    int checksum = input.readInt();
    byte[] body = input.readNBytes(Math.max(length, 0));
    if (length <= 0 || body.length != length || checksum(body) != checksum) {
      throw new EOFException();
    }
    var stream = new ObjectInputStream(new ByteArrayInputStream(body));
    stream.setObjectInputFilter(KNOWN_CLASSES);
    return stream.readObject();
  }

  private static int checksum(byte[] bytes) {
    var crc = new CRC32();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
