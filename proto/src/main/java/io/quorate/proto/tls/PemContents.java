package io.quorate.proto.tls;

import io.quorate.proto.file.TextFile;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A snapshot of the PEM files; an unreadable file counts as empty. Reading blocks. */
record PemContents(Buffer certificate, Buffer privateKey, Buffer ca) {
  private static final Logger log = LoggerFactory.getLogger(PemContents.class);

  static PemContents read(TlsFiles files) {
    return new PemContents(
        bytes(files.certificate()),
        bytes(files.privateKey()),
        files.ca().map(PemContents::bytes).orElseGet(Buffer::buffer));
  }

  private static Buffer bytes(Path file) {
    try {
      return Buffer.buffer(TextFile.toUtf8(Files.readAllBytes(file)));
    } catch (IOException e) {
      log.debug("{} can't be read", file, e);
      return Buffer.buffer();
    }
  }

  @Override
  public String toString() {
    return "PemContents[***]";
  }
}
