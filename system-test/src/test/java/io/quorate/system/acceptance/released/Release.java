package io.quorate.system.acceptance.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** The stored data that is kept of a release, which is named by its commit. */
record Release(String commit) {
  private static final Duration UNPACKS_WITHIN = Duration.ofMinutes(1);

  /** In the archives, the cluster's directory. */
  private static final String DIRECTORY = "@DATA@";

  Path file(String name) {
    try {
      var url = Release.class.getResource("/released/" + commit + "/" + name);
      return Path.of(Objects.requireNonNull(url, name).toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The objects of a compressed file with one in each line. */
  List<JsonNode> records(String name) throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file(name + ".ndjson.gz")))) {
      return new String(in.readAllBytes(), UTF_8).lines().map(Json::parse).toList();
    }
  }

  /** Starts this build on the data that the release had when it was "stopped" or "killed". */
  DevCluster open(String state, DevCluster.Options options, String... devOptions)
      throws IOException, InterruptedException {
    return DevCluster.start(
        "released-" + commit + "-" + state,
        options.forBusyMachine(),
        data -> unpack(state, data),
        List.of(devOptions));
  }

  /** Extracts one of the release's archives. */
  void unpack(String archive, Path data) throws IOException, InterruptedException {
    Files.createDirectories(data);
    List<String> tar =
        List.of("tar", "-xzf", file(archive + ".tar.gz").toString(), "-C", data.toString());
    Command.run(tar, Map.of(), UNPACKS_WITHIN).orFail();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path config : files.filter(file -> file.endsWith("config.yaml")).toList()) {
        Files.writeString(
            config, Files.readString(config).replace(DIRECTORY, data.toAbsolutePath().toString()));
      }
    }
  }
}
