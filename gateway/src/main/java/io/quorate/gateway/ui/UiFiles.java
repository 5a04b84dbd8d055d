package io.quorate.gateway.ui;

import io.quorate.proto.bytes.Sha256;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * The UI's few files, read once from the class path and kept in memory, plain and compressed. A
 * request's path is looked up among these names and never touches a file system, so path traversal
 * is impossible. Their version is a digest of all names and contents: it is part of the URL, so
 * that browsers can cache the files indefinitely and still never mix two releases. Immutable.
 */
final class UiFiles {
  private static final String ROOT = "ui";
  private static final String INDEX = "index.html";
  private static final String VERSION_PLACE = "{{version}}";
  private static final String ROOT_PLACE = "{{root}}";
  private static final String MANUAL_PLACE = "{{manual}}";
  private static final int VERSION_BYTES = 8;

  private static final Map<String, String> CONTENT_TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  private final Map<String, UiFile> files = new TreeMap<>();
  private final String version;
  private final String index;

  record UiFile(String contentType, Buffer plain, Buffer gzipped) {}

  private UiFiles(Map<String, byte[]> contents) {
    this.version = digest(contents);
    contents.forEach(
        (name, content) -> typeOf(name).ifPresent(t -> files.put(name, file(t, content))));
    String template = new String(contents.getOrDefault(INDEX, new byte[0]), StandardCharsets.UTF_8);
    if (!template.contains(VERSION_PLACE)) {
      throw new IllegalStateException("the admin UI is not on the class path");
    }
    this.index = template.replace(VERSION_PLACE, version);
  }

  /** Reads the files of the module admin-ui. Blocks, so call it only at startup. */
  static UiFiles load() {
    URL root = UiFiles.class.getClassLoader().getResource(ROOT + "/" + INDEX);
    if (root == null) {
      throw new IllegalStateException("the admin UI is not on the class path");
    }
    try {
      if (root.openConnection() instanceof JarURLConnection inJar) {
        // Open by path: a file system opened by URI is process-wide, and others may close it.
        Path jar = Path.of(inJar.getJarFileURL().toURI());
        try (FileSystem files = FileSystems.newFileSystem(jar)) {
          return new UiFiles(read(files.getPath(ROOT)));
        }
      }
      return new UiFiles(read(Objects.requireNonNull(Path.of(root.toURI()).getParent())));
    } catch (IOException failure) {
      throw new UncheckedIOException("the admin UI can't be read", failure);
    } catch (URISyntaxException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /**
   * The index page for a path that is not an asset. Its links are relative, so that a reverse proxy
   * can serve the gateway below a path.
   *
   * @param manualLinks {@link ManualRoutes#links}, escaped for an attribute
   */
  String index(String path, String manualLinks) {
    int depth = (int) path.chars().filter(c -> c == '/').count() - 1;
    return index.replace(ROOT_PLACE, "." + "/..".repeat(depth)).replace(MANUAL_PLACE, manualLinks);
  }

  String version() {
    return version;
  }

  Optional<UiFile> find(String name) {
    return Optional.ofNullable(files.get(name));
  }

  private static Map<String, byte[]> read(Path root) throws IOException {
    Map<String, byte[]> contents = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        contents.put(root.relativize(path).toString().replace('\\', '/'), Files.readAllBytes(path));
      }
    }
    return contents;
  }

  private static Optional<String> typeOf(String name) {
    String extension = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    return Optional.ofNullable(CONTENT_TYPES.get(extension));
  }

  private static UiFile file(String contentType, byte[] content) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
      gzip.write(content);
    } catch (IOException impossible) {
      throw new UncheckedIOException("writing to memory failed", impossible);
    }
    return new UiFile(contentType, Buffer.buffer(content), Buffer.buffer(compressed.toByteArray()));
  }

  private static String digest(Map<String, byte[]> contents) {
    MessageDigest sha256 = Sha256.digest();
    contents.forEach((name, content) -> {
      sha256.update((name + "\n" + content.length + "\n").getBytes(StandardCharsets.UTF_8));
      sha256.update(content);
    });
    return HexFormat.of().formatHex(sha256.digest(), 0, VERSION_BYTES);
  }
}
