package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each process has its native libraries for both supported architectures. */
final class NativeLibrariesIT {
  @ParameterizedTest
  @ValueSource(strings = {"storage-node", "gateway", "cli"})
  void eachLibraryForAmd64ExistsForArm64(String module) throws IOException {
    List<String> libraries = sharedLibraries(module);
    List<String> forArm =
        libraries.stream()
            .filter(name -> name.matches(".*(linux.*(x86.64|amd64)|linux64|epoll_x86_64).*"))
            .map(name -> name.replaceFirst("(libnetty.*)x86_64", "$1aarch_64"))
            .map(name -> name.replace("linux64", "linux-aarch64"))
            .map(name -> name.replaceFirst("x86.64|amd64", "aarch64"))
            .toList();
    assertThat(forArm).isNotEmpty().isSubsetOf(libraries);
  }

  /** The shared libraries in the jars that the module's manifest names. */
  private static List<String> sharedLibraries(String module) throws IOException {
    Path lib = Path.of(Distribution.find().environment().get("QUORATE_LIB"));
    String classPath;
    try (Stream<Path> jars = Files.list(lib);
        JarFile main =
            new JarFile(
                jars.filter(jar -> jar.getFileName().toString().startsWith("quorate-" + module))
                    .findFirst()
                    .orElseThrow()
                    .toFile())) {
      classPath = main.getManifest().getMainAttributes().getValue("Class-Path");
    }
    List<String> libraries = new ArrayList<>();
    for (String name : classPath.split(" ", -1)) {
      try (JarFile jar = new JarFile(lib.resolve(name).toFile())) {
        jar.stream().map(ZipEntry::getName).filter(n -> n.endsWith(".so")).forEach(libraries::add);
      }
    }
    return libraries;
  }
}
