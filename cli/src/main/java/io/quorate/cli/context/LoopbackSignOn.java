package io.quorate.cli.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.client.Auth;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Receives an identity provider's redirect on a loopback port (RFC 8252). */
record LoopbackSignOn(Shell shell, int port) implements Auth.Browser {
  private static final int WAIT_MINUTES = 5;
  static final String PATH = "/callback";

  @Override
  public Map<String, String> signIn(URI url, String state) {
    if (!"https".equals(url.getScheme())) {
      throw CliException.error("the gateway has sent a sign-in address that is not an https URL");
    }
    CompletableFuture<Map<String, String>> response = new CompletableFuture<>();
    HttpServer server = listen();
    server.createContext(PATH, request -> receive(request, state, response));
    server.start();
    try {
      shell.say("Sign in with a browser on this machine: " + url);
      shell.say("If this machine has no browser, run the command again with --device.");
      open(url);
      return response.orTimeout(WAIT_MINUTES, TimeUnit.MINUTES).join();
    } catch (CompletionException e) {
      throw new CliException(
          ExitCode.TIMEOUT,
          "the sign-in was not completed within "
              + WAIT_MINUTES
              + " minutes; run the command again",
          e);
    } finally {
      server.stop(0);
    }
  }

  private HttpServer listen() {
    try {
      return HttpServer.create(
          new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port), 0);
    } catch (IOException e) {
      throw new CliException(
          ExitCode.ERROR,
          "can't listen on port %s: %s; choose another one with --sso-port"
              .formatted(port, e.getMessage()),
          e);
    }
  }

  /** Any web page can send a request here, so one with another state does not end the wait. */
  private static void receive(
      HttpExchange request, String state, CompletableFuture<Map<String, String>> response)
      throws IOException {
    Map<String, String> parameters = new HashMap<>();
    new QueryStringDecoder(request.getRequestURI())
        .parameters()
        .forEach((name, values) -> parameters.put(name, values.get(0)));
    boolean isOurs = state.equals(parameters.get("state"));
    byte[] page =
        (isOurs
                ? "You can close this tab. Your terminal shows the result of the sign-in."
                : "This response belongs to another sign-in.")
            .getBytes(UTF_8);
    try (request) {
      request.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      request.sendResponseHeaders(isOurs ? 200 : 400, page.length);
      request.getResponseBody().write(page);
    }
    if (isOurs) {
      response.complete(parameters);
    }
  }

  private void open(URI url) {
    Optional<String> chosen = shell.variable("BROWSER");
    if (chosen.isEmpty() && !shell.errIsTerminal()) {
      return;
    }
    String program =
        chosen.orElse(System.getProperty("os.name", "").startsWith("Mac") ? "open" : "xdg-open");
    try {
      new ProcessBuilder(program, url.toString())
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      shell.say("Open that address yourself, because " + program + " can't be started.");
    }
  }
}
