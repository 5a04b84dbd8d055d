package io.quorate.gateway.ui;

import io.quorate.proto.bytes.Sha256;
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

/**
 * The files of the manual's site, from the archive that {@code deploy/site/build} writes. They stay
 * in memory as the archive has them, compressed with gzip, so a request never touches a file
 * system. Immutable.
 */
final class ManualFiles {
  private static final String SUFFIX = ".gz";
  private static final int TAG_BYTES = 8;

  private final Map<String, ManualFile> files = new HashMap<>();

  /** The entity tag is weak, because both encodings have it. */
  record ManualFile(byte[] gzipped, String entityTag) {
    byte[] plain() {
      try (InputStream content = new GZIPInputStream(new ByteArrayInputStream(gzipped))) {
        return content.readAllBytes();
      } catch (IOException failure) {
        throw new UncheckedIOException("a file of the manual is damaged", failure);
      }
    }
  }

  /** Has no files if the archive does not exist. Blocks, so call it only at startup. */
  ManualFiles(Path archive) {
    if (Files.notExists(archive)) {
      return;
    }
    try (ZipFile entries = new ZipFile(archive.toFile())) {
      for (ZipEntry entry : Collections.list(entries.entries())) {
        byte[] content = entries.getInputStream(entry).readAllBytes();
        String tag = HexFormat.of().formatHex(Sha256.digest().digest(content), 0, TAG_BYTES);
        files.put(entry.getName(), new ManualFile(content, "W/\"" + tag + "\""));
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
