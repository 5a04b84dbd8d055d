import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.TimeZone;

/**
 * Removes the native libraries of unsupported platforms from RocksDB's jar, and records that change
 * in the SBOM. The build runs it from source, with the jar and the SBOM as its arguments.
 *
 * <p>The remaining entries are copied with their compressed bytes and time stamps, so the result is
 * reproducible. RocksDB publishes no jar for aarch64 alone, which would make this step needless.
 */
final class TrimRocksDb {
  /** Linux with glibc, on x86-64 and aarch64. */
  private static final List<String> SUPPORTED =
      List.of("librocksdbjni-linux64.so", "librocksdbjni-linux-aarch64.so");

  public static void main(String[] arguments) throws IOException, NoSuchAlgorithmException {
    // The time stamps of a jar are local times, which the JDK converts when it rewrites the jar.
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
    Path jar = Path.of(arguments[0]);
    trim(jar);
    updateSbom(Path.of(arguments[1]), Files.readAllBytes(jar));
  }

  private static void trim(Path jar) throws IOException {
    try (FileSystem entries = FileSystems.newFileSystem(jar);
        DirectoryStream<Path> libraries =
            Files.newDirectoryStream(entries.getPath("/"), "librocksdbjni-*")) {
      for (Path library : libraries) {
        if (!SUPPORTED.contains(library.getFileName().toString())) {
          Files.delete(library);
        }
      }
    }
  }

  /** The component keeps its name and version, by which scanners look up advisories. */
  private static void updateSbom(Path file, byte[] jar)
      throws IOException, NoSuchAlgorithmException {
    ObjectMapper json = new ObjectMapper();
    JsonNode sbom = json.readTree(file.toFile());
    ObjectNode component = rocksDb(sbom);
    for (JsonNode hash : component.required("hashes")) {
      byte[] digest = MessageDigest.getInstance(hash.required("alg").asText()).digest(jar);
      ((ObjectNode) hash).put("content", HexFormat.of().formatHex(digest));
    }
    component
        .putObject("pedigree")
        .put("notes", "The published jar without native libraries other than " + SUPPORTED + ".");
    json.writerWithDefaultPrettyPrinter().writeValue(file.toFile(), sbom);
  }

  private static ObjectNode rocksDb(JsonNode sbom) {
    for (JsonNode component : sbom.required("components")) {
      if (component.required("name").asText().equals("rocksdbjni")) {
        return (ObjectNode) component;
      }
    }
    throw new IllegalArgumentException("the SBOM does not list rocksdbjni");
  }
}
