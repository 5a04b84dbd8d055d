package io.quorate.gateway.ui;

import io.quorate.proto.bytes.Sha256;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The files of the manual's site, from the archive that {@code deploy/site/build} writes. They stay
 * in memory as the archive has them, compressed with gzip, so a request never touches a file
 * system. Thread-safe.
 */
final class ManualFiles {
  private static final String SUFFIX = ".gz";
  private static final int TAG_BYTES = 8;

  private final Map<String, ManualFile> files = new HashMap<>();

  /** One file in both encodings. */
  static final class ManualFile {
    private final Buffer gzipped;
    private final String entityTag;
    private @Nullable Buffer plain;

    private ManualFile(byte[] gzipped) {
      this.gzipped = Buffer.buffer(gzipped);
      String tag = HexFormat.of().formatHex(Sha256.digest().digest(gzipped), 0, TAG_BYTES);
      this.entityTag = "W/\"" + tag + "\"";
    }

    Buffer gzipped() {
      return gzipped;
    }

    /** The tag is weak, because both encodings have it. */
    String entityTag() {
      return entityTag;
    }

    /** Browsers never need this. It is kept, so that requests can't keep an event loop busy. */
    synchronized Buffer plain() {
      if (plain == null) {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(gzipped.getBytes()))) {
          plain = Buffer.buffer(in.readAllBytes());
        } catch (IOException failure) {
          throw new UncheckedIOException("a file of the manual is damaged", failure);
        }
      }
      return plain;
    }
  }

  /** Has no files if the archive does not exist. Blocks, so call it only at startup. */
  ManualFiles(Path archive) {
    if (Files.notExists(archive)) {
      return;
    }
    try (ZipFile entries = new ZipFile(archive.toFile())) {
      for (ZipEntry entry : Collections.list(entries.entries())) {
        files.put(entry.getName(), new ManualFile(entries.getInputStream(entry).readAllBytes()));
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "the manual " + archive + " can't be read; install the package again, or remove the file",
          failure);
    }
  }

  boolean isEmpty() {
    return files.isEmpty();
  }

  Optional<ManualFile> find(String name) {
    return Optional.ofNullable(files.get(name + SUFFIX));
  }
}
