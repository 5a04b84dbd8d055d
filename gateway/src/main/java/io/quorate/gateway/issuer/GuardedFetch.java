package io.quorate.gateway.issuer;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Fetches small JSON documents from allowed hosts, with SSRF protection: HTTPS only, no redirects,
 * and each name is resolved once, so the checked addresses are the ones connected to. A proxy
 * resolves names itself, so their addresses can't be checked then. Bounded in time and bytes. One
 * per event loop.
 */
final class GuardedFetch {
  static final int MAX_BYTES = 256 << 10;
  private static final int HTTPS_PORT = 443;
  private static final int DEADLINE_MS = 5_000;
  private static final int MAX_ADDRESSES = 4;
  private static final String JWT = "application/jwt";

  /** A Kubernetes API server offers its keys only as the second type (RFC 7517). */
  private static final String DOCUMENTS = "application/json, application/jwk-set+json";

  /** Resolves a host's name, and may block. */
  interface Resolver {
    InetAddress[] addresses(String host) throws IOException;
  }

  private final Vertx vertx;
  private final IssuerAccess access;
  private final Resolver resolver;
  private final HttpClient client;

  /** The address of each allowed host that last accepted a connection, which is tried first. */
  private final Map<String, InetAddress> reachable = new ConcurrentHashMap<>();

  GuardedFetch(Vertx vertx, IssuerAccess access) {
    this(vertx, access, InetAddress::getAllByName);
  }

  GuardedFetch(Vertx vertx, IssuerAccess access, Resolver resolver) {
    this.resolver = resolver;
    this.vertx = vertx;
    this.access = access;
    HttpClientOptions options =
        new HttpClientOptions()
            .setSsl(true)
            .setKeepAlive(false)
            .setConnectTimeout(DEADLINE_MS)
            .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
            .setIdleTimeout(DEADLINE_MS);
    access
        .authority()
        .ifPresent(
            file -> options.setTrustOptions(new PemTrustOptions().addCertPath(file.toString())));
    access
        .proxy()
        .ifPresent(proxy ->
            options.setProxyOptions(
                new ProxyOptions().setHost(proxy.host()).setPort(proxy.port())));
    this.client = vertx.createHttpClient(options);
  }

  /**
   * Fetches a JSON object. A rejected URL or response fails with an IOException for the operator.
   */
  Future<JsonObject> get(String text) {
    return fetch(
        text,
        request -> request.putHeader("Accept", DOCUMENTS).send(),
        Set.of(200),
        (response, body) -> json(body));
  }

  /** Fetches a JSON object with an access token. */
  Future<JsonObject> get(String text, String accessToken) {
    return authorized(text, accessToken, DOCUMENTS, (response, body) -> json(body));
  }

  /**
   * Fetches claims with an access token.
   *
   * @param verify returns the claims of a response that is a JWT
   */
  Future<JsonObject> get(
      String text, String accessToken, Function<String, Future<JsonObject>> verify) {
    return authorized(
        text,
        accessToken,
        "application/json, " + JWT,
        (response, body) -> isJwt(response) ? verify.apply(body.toString().strip()) : json(body));
  }

  private Future<JsonObject> authorized(
      String text,
      String accessToken,
      String types,
      BiFunction<HttpClientResponse, Buffer, Future<JsonObject>> decode) {
    // Netty's error for an invalid header would quote the token.
    if (!accessToken.chars().allMatch(c -> c > ' ' && c <= '~')) {
      return Future.failedFuture(new IOException("the access token is not valid in a header"));
    }
    return fetch(
        text,
        request ->
            request
                .putHeader("Authorization", "Bearer " + accessToken)
                .putHeader("Accept", types)
                .send(),
        Set.of(200),
        decode);
  }

  private static boolean isJwt(HttpClientResponse response) {
    String type = response.getHeader("Content-Type");
    return type != null && type.split(";", 2)[0].strip().equalsIgnoreCase(JWT);
  }

  /** Posts a form of OAuth, whose rejection is a JSON object too. */
  Future<JsonObject> post(String text, String form, Optional<String> authorization) {
    return fetch(
        text,
        request -> {
          authorization.ifPresent(value -> request.putHeader("Authorization", value));
          return request
              .setMethod(HttpMethod.POST)
              .putHeader("Content-Type", "application/x-www-form-urlencoded")
              .send(form);
        },
        // Google reports a pending device code with 428.
        Set.of(200, 400, 401, 403, 428, 429),
        (response, body) -> json(body));
  }

  private Future<JsonObject> fetch(
      String text,
      Function<HttpClientRequest, Future<HttpClientResponse>> send,
      Set<Integer> statuses,
      BiFunction<HttpClientResponse, Buffer, Future<JsonObject>> decode) {
    URI url;
    try {
      url = URI.create(text);
    } catch (IllegalArgumentException none) {
      return Future.failedFuture(new IOException(text + " is not a URL", none));
    }
    String host = url.getHost();
    if (!"https".equals(url.getScheme()) || host == null || url.getRawUserInfo() != null) {
      return Future.failedFuture(new IOException(text + " is not an https URL"));
    }
    Optional<String> objection = access.objection(url);
    if (objection.isPresent()) {
      return Future.failedFuture(new IOException(objection.get()));
    }
    Future<HttpClientRequest> connected =
        access.proxy().isPresent()
            ? client.request(options(url))
            : vertx
                .executeBlocking(() -> addresses(host), false)
                .compose(addresses -> connect(url, addresses));
    return connected.compose(request ->
        send.apply(request.putHeader("Accept", "application/json"))
            .compose(response ->
                body(response, statuses)
                    .compose(body -> decode.apply(response, body))
                    .compose(json -> requireOutcome(response.statusCode(), json)))
            .timeout(DEADLINE_MS, TimeUnit.MILLISECONDS)
            .onFailure(failed -> request.reset()));
  }

  /**
   * A rejection without OAuth's {@code error}, as from a rate limiter, must not pass as a success.
   */
  private static Future<JsonObject> requireOutcome(int status, JsonObject body) {
    return status == 200 || body.getValue("error") != null
        ? Future.succeededFuture(body)
        : Future.failedFuture(new IOException("it returns HTTP " + status));
  }

  private List<InetAddress> addresses(String host) throws IOException {
    InetAddress[] addresses = resolver.addresses(host);
    for (InetAddress address : addresses) {
      if (!access.privateAddresses() && !PublicAddress.is(address)) {
        throw new IOException(
            host + " resolves to a private address, and auth.issuer_private_addresses is false");
      }
    }
    InetAddress preferred = reachable.get(host);
    // Takes turns between IPv4 and IPv6, since a machine may lack one of them.
    List<InetAddress> all = List.of(addresses);
    return all.stream()
        .sorted(
            Comparator.comparing((InetAddress address) -> !address.equals(preferred))
                .thenComparingLong(address -> rankInFamily(all, address)))
        .limit(MAX_ADDRESSES)
        .toList();
  }

  private static long rankInFamily(List<InetAddress> all, InetAddress address) {
    return all.subList(0, all.indexOf(address)).stream()
        .filter(other -> other.getAddress().length == address.getAddress().length)
        .count();
  }

  /** Tries the addresses in turn, before anything is sent. Fails with the first one's error. */
  private Future<HttpClientRequest> connect(URI url, List<InetAddress> addresses) {
    InetAddress address = addresses.get(0);
    RequestOptions options = options(url);
    options.setServer(SocketAddress.inetSocketAddress(options.getPort(), address.getHostAddress()));
    return client
        .request(options)
        .onSuccess(request -> reachable.put(url.getHost(), address))
        .recover(failure ->
            addresses.size() == 1
                ? Future.failedFuture(failure)
                : connect(url, addresses.subList(1, addresses.size()))
                    .recover(later -> Future.failedFuture(failure)));
  }

  /** The parser's error is dropped, because it quotes the response, which can contain tokens. */
  private static Future<JsonObject> json(Buffer body) {
    try {
      if (Json.decodeValue(body) instanceof JsonObject object) {
        return Future.succeededFuture(object);
      }
      return Future.failedFuture(new IOException("its response is not a JSON object"));
    } catch (DecodeException quoting) {
      return Future.failedFuture(new IOException("its response is not JSON"));
    }
  }

  private static RequestOptions options(URI url) {
    int port = url.getPort() < 0 ? HTTPS_PORT : url.getPort();
    String path = url.getRawPath().isEmpty() ? "/" : url.getRawPath();
    return new RequestOptions()
        .setMethod(HttpMethod.GET)
        .setHost(url.getHost())
        .setPort(port)
        .setSsl(true)
        .setFollowRedirects(false)
        .setConnectTimeout(DEADLINE_MS)
        .setURI(url.getRawQuery() == null ? path : path + "?" + url.getRawQuery());
  }

  private static Future<Buffer> body(HttpClientResponse response, Set<Integer> statuses) {
    Promise<Buffer> whole = Promise.promise();
    response.exceptionHandler(whole::tryFail);
    if (!statuses.contains(response.statusCode())) {
      whole.fail(new IOException("it returns HTTP " + response.statusCode()));
    }
    Buffer body = Buffer.buffer();
    response.handler(chunk -> {
      if (body.length() + chunk.length() > MAX_BYTES) {
        whole.tryFail(new IOException("its response has more than " + MAX_BYTES + " bytes"));
      } else {
        body.appendBuffer(chunk);
      }
    });
    response.endHandler(end -> whole.tryComplete(body));
    return whole.future();
  }
}
