package io.quorate.system.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;

/** A snapshot of the anonymous tenant from the JSON gateway, which is read only on request. */
final class SnapshotDownload implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final BufferedReader messages;
  private final OutputStream file;

  /** Returns when the first message has arrived. */
  SnapshotDownload(URI url, Path path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(url.resolve("/v3/maintenance/snapshot"))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .build();
    var response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofInputStream());
    messages = new BufferedReader(new InputStreamReader(response.body(), UTF_8));
    file = Files.newOutputStream(path);
  }

  /** Reads the rest into the file, and returns the error that ended the stream, or nothing. */
  String finish() throws IOException {
    for (String line = messages.readLine(); line != null; line = messages.readLine()) {
      JsonNode message = JSON.readTree(line);
      if (!message.has("result")) {
        return line;
      }
      file.write(Base64.getDecoder().decode(message.required("result").required("blob").asText()));
    }
    return "";
  }

  @Override
  public void close() throws IOException {
    file.close();
    messages.close();
  }
}
