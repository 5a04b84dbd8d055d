package io.quorate.runtime.discovery;

import io.quorate.proto.file.TextFile;
import io.quorate.proto.vertx.HttpClients;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A client of Consul's HTTP API. Its files are read for each request, so they can be rotated, and a
 * server starts without them.
 *
 * @param url without a slash at its end
 */
record ConsulAgent(URI url, Optional<Path> tokenFile, Optional<Path> ca) {
  private static final int TIMEOUT_MS = 10_000;
  private static final int MAX_RESPONSE_BYTES = 4 << 20;
  private static final int MAX_ERROR_BYTES = 200;

  /**
   * A successful response.
   *
   * @param isFiltered whether Consul says that it has left out what the token can't read
   */
  record Response(Buffer body, boolean isFiltered) {}

  /** Must be called on an event loop. */
  Future<Response> get(Vertx vertx, String pathAndQuery) {
    return vertx
        .executeBlocking(() -> request(pathAndQuery), false)
        .compose(request -> client(vertx).request(request))
        .compose(call ->
            call.send()
                .compose(response ->
                    body(response).map(body -> new Response(body, isFiltered(response))))
                .timeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .onFailure(error -> call.reset()));
  }

  /** The caller's context keeps one client, since a waiting server makes a lookup every second. */
  private static HttpClient client(Vertx vertx) {
    Context context = vertx.getOrCreateContext();
    HttpClient client = context.get(ConsulAgent.class);
    if (client == null) {
      client =
          HttpClients.builder(vertx)
              .with(new HttpClientOptions().setKeepAlive(false).setConnectTimeout(TIMEOUT_MS))
              .build();
      context.put(ConsulAgent.class, client);
    }
    return client;
  }

  private RequestOptions request(String pathAndQuery) throws IOException {
    RequestOptions request =
        new RequestOptions().setAbsoluteURI(url + pathAndQuery).setConnectTimeout(TIMEOUT_MS);
    if (tokenFile.isPresent()) {
      String token = read(tokenFile.get()).strip();
      // The HTTP client's error for an invalid header would show the token.
      if (!token.matches("\\p{Graph}+")) {
        throw new IOException(tokenFile.get() + " must contain only the token");
      }
      request.putHeader("X-Consul-Token", token);
    }
    if (ca.isPresent()) {
      request.setSslOptions(
          new ClientSSLOptions()
              .setHostnameVerificationAlgorithm("HTTPS")
              .setTrustOptions(new PemTrustOptions().addCertValue(Buffer.buffer(read(ca.get())))));
    }
    return request;
  }

  private static String read(Path file) throws IOException {
    if (!Files.isReadable(file)) {
      throw new IOException(file + " can't be read");
    }
    return TextFile.read(file);
  }

  private static boolean isFiltered(HttpClientResponse response) {
    return Boolean.parseBoolean(response.getHeader("X-Consul-Results-Filtered-By-ACLs"));
  }

  private static Future<Buffer> body(HttpClientResponse response) {
    Promise<Buffer> whole = Promise.promise();
    Buffer body = Buffer.buffer();
    response.exceptionHandler(whole::tryFail);
    response.handler(chunk -> {
      if (body.length() + chunk.length() > MAX_RESPONSE_BYTES) {
        whole.tryFail("Consul's response has more than " + MAX_RESPONSE_BYTES + " bytes");
      } else {
        body.appendBuffer(chunk);
      }
    });
    response.endHandler(end -> {
      if (response.statusCode() == 200) {
        whole.tryComplete(body);
      } else {
        whole.tryFail(
            "Consul responded with %s: %s"
                .formatted(
                    response.statusCode(),
                    body.getString(0, Math.min(body.length(), MAX_ERROR_BYTES))));
      }
    });
    return whole.future();
  }
}
