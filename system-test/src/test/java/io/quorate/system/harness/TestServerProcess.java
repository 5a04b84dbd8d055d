package io.quorate.system.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.Tokens;
import java.io.IOException;
import java.net.URI;
import java.util.Map;

/** A running {@code quorate test-server} of this build, and the line that it has printed. */
public record TestServerProcess(Process process, JsonNode address) implements AutoCloseable {
  public static TestServerProcess start(Map<String, String> environment) throws IOException {
    Distribution build = Distribution.find();
    ProcessBuilder builder =
        new ProcessBuilder(build.command("test-server"))
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().putAll(build.environment());
    builder.environment().putAll(environment);
    Process process = builder.start();
    String line = process.inputReader(UTF_8).readLine();
    if (line == null) {
      throw new IOException("the test server ended without printing its address");
    }
    return new TestServerProcess(process, new ObjectMapper().readTree(line));
  }

  /** A member of the printed line. */
  public String get(String member) {
    return address.required(member).asText();
  }

  public QuorateClient client(String token) {
    return QuorateClient.builder(URI.create(get("url")))
        .tokens(TokenStore.of(Tokens.of(token)))
        .timeout(Await.PATIENCE)
        .build();
  }

  /** Sends SIGTERM, and waits for the end. The rest of the output can still be read. */
  @Override
  public void close() {
    process.toHandle().destroy();
    process.onExit().join();
  }
}
