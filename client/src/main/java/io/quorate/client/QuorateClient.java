package io.quorate.client;

import io.quorate.proto.tls.CaFile;
import io.quorate.proto.tls.TlsFileException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Quorate cluster, which connects to a gateway.
 *
 * <pre>{@code
 * QuorateClient client = QuorateClient.builder(URI.create("http://127.0.0.1:8080")).build();
 * client.auth().login("default", "admin", password);
 * client.kv().put("greeting", "hello".getBytes(UTF_8));
 * }</pre>
 *
 * <p>Thread-safe; create one and share it. Its threads and connections are released when it is
 * garbage collected, except those for storage nodes ({@link Builder#direct()}), which need {@link
 * #close}.
 */
public final class QuorateClient implements AutoCloseable {
  private final Transport transport;

  private QuorateClient(Transport transport) {
    this.transport = transport;
  }

  public static Builder builder(URI server) {
    return builder(List.of(server));
  }

  /**
   * Builds a client of several gateways of one cluster. It uses the first, and changes to the next
   * when the current one is unreachable, responds with 502, 503 or 504, or is silent for half of
   * the timeout.
   */
  public static Builder builder(List<URI> gateways) {
    return new Builder(gateways);
  }

  public Auth auth() {
    return new Auth(transport);
  }

  public TenantSessions tenantSessions() {
    return new TenantSessions(transport);
  }

  public Kv kv() {
    return new Kv(transport);
  }

  /** Folders, searches, counts, and the history of keys. */
  public Browse browse() {
    return new Browse(transport);
  }

  public Leases leases() {
    return new Leases(new AsyncLeases(transport));
  }

  /** Returns the non-blocking API. */
  public AsyncClient async() {
    return new AsyncClient(transport);
  }

  public Locks locks() {
    return new Locks(transport, leases());
  }

  public Elections elections() {
    return new Elections(transport, kv(), leases());
  }

  public Admin admin() {
    return new Admin(transport);
  }

  /** Returns the user management API of the caller's own tenant. */
  public Identities identities() {
    return new Identities(transport, null);
  }

  /** Returns the user management API of any tenant; it requires a staff login. */
  public Identities identities(String tenant) {
    return new Identities(transport, tenant);
  }

  /** Returns the gateway that the next call uses. */
  public URI server() {
    return transport.server();
  }

  /**
   * Returns the number of this client's calls that storage nodes served; 0 without direct access.
   *
   * @see Builder#direct()
   */
  public long directAnswers() {
    Direct direct = transport.direct();
    return direct == null ? 0 : direct.answered();
  }

  /**
   * Closes the connections to storage nodes, which this client shares with those derived by {@link
   * #withTimeout}. Calls in flight on them fail. Does nothing without {@link Builder#direct()}.
   */
  @Override
  public void close() {
    Direct direct = transport.direct();
    if (direct != null) {
      direct.close();
    }
  }

  /** Returns a client with another call timeout. It shares this client's connections and tokens. */
  public QuorateClient withTimeout(Duration timeout) {
    return new QuorateClient(transport.withTimeout(timeout));
  }

  /** Builds a client. Every setting but the server has a default. */
  public static final class Builder {
    private final List<URI> gateways;
    private TokenStore tokens = TokenStore.inMemory();
    private RetryPolicy retries = RetryPolicy.DEFAULT;
    private Duration timeout = Duration.ofSeconds(10);
    private Duration connectTimeout = Duration.ofSeconds(3);
    private String userAgent = "quorate-java";
    private boolean isDirect;
    private NodeTimeouts nodeTimeouts = NodeTimeouts.DEFAULT;
    private @Nullable NodeTls nodeTls;
    private @Nullable Path ca;
    private @Nullable Path issuerTokenFile;
    private String issuerTenant = "";
    private @Nullable String requiredTenant;

    private Builder(List<URI> gateways) {
      if (gateways.isEmpty()) {
        throw new IllegalArgumentException("a client needs the URL of at least one gateway");
      }
      this.gateways = gateways.stream().map(Builder::baseUrl).toList();
    }

    private static URI baseUrl(URI server) {
      String scheme = server.getScheme();
      boolean http = "http".equals(scheme) || "https".equals(scheme);
      if (!http || server.getHost() == null) {
        throw new IllegalArgumentException("not an http(s) URL: " + server);
      }
      String text = server.toString();
      return text.endsWith("/") ? URI.create(text.substring(0, text.length() - 1)) : server;
    }

    public Builder tokens(TokenStore newTokens) {
      tokens = newTokens;
      issuerTokenFile = null;
      return this;
    }

    /**
     * Signs in with an issuer's token from a file, such as a pod's service account token, in place
     * of {@link #tokens} and a login. The first call exchanges the token. The file is read again
     * for each later exchange, so the client follows its rotation.
     *
     * <p>If an exchange fails, the access token is used until it expires. Calls then fail with
     * UNAUTHENTICATED, or with UNAVAILABLE if a file that has worked is missing or out of date.
     */
    public Builder issuerTokenFile(Path file, String tenant) {
      if (tenant.isBlank()) {
        throw new IllegalArgumentException("an issuer's token needs the name of a tenant");
      }
      issuerTokenFile = file.toAbsolutePath();
      issuerTenant = tenant;
      return this;
    }

    /**
     * Fails every call with PERMISSION_DENIED unless the {@link #tokens} are of this tenant. The
     * check costs one request for each token.
     */
    public Builder requireTenant(String tenant) {
      requiredTenant = tenant;
      return this;
    }

    public Builder retries(RetryPolicy newRetries) {
      retries = newRetries;
      return this;
    }

    /** Sets the timeout of a call, including all its retries. The default is 10 seconds. */
    public Builder timeout(Duration newTimeout) {
      timeout = newTimeout;
      return this;
    }

    public Builder connectTimeout(Duration newTimeout) {
      connectTimeout = newTimeout;
      return this;
    }

    public Builder userAgent(String newUserAgent) {
      userAgent = newUserAgent;
      return this;
    }

    /**
     * Trusts only these CAs to sign the gateway's certificate. The file is reloaded when it
     * changes. By default, the JDK's trust store is used.
     *
     * @param pemFile one or more CA certificates
     */
    public Builder ca(Path pemFile) {
      ca = pemFile;
      return this;
    }

    /**
     * Enables direct access to storage nodes, which saves one hop. Gets, puts, deletes, increments,
     * appends, transactions and batches go to the leader of the key's group. Close such a client
     * after use.
     *
     * <p>All other calls use the gateway, as do conditions with several revisions and transactions
     * built from JSON. Every call falls back to the gateway while nodes are unreachable, or if the
     * operator has disabled direct access ({@code gateway.direct_access}). If direct access can't
     * start, for example because a TLS file is missing, {@link #build} logs a warning, and the
     * client uses only the gateway.
     *
     * <p>Errors and guarantees are the same on both paths, and a write keeps its idempotency key. A
     * request to a node times out after two seconds. A batch is split into one call per group; if
     * one of them fails, the results of its operations carry the error.
     */
    public Builder direct() {
      isDirect = true;
      nodeTls = null;
      return this;
    }

    /** As {@link #direct()}, for storage nodes that require TLS. */
    public Builder direct(NodeTls tls) {
      isDirect = true;
      nodeTls = tls;
      return this;
    }

    Builder nodeTimeouts(NodeTimeouts newTimeouts) {
      nodeTimeouts = newTimeouts;
      return this;
    }

    HttpClient httpClient() {
      // HTTP/1.1: parallel calls get connections of their own, and the upgrade costs a round trip.
      HttpClient.Builder http =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .connectTimeout(connectTimeout)
              .followRedirects(HttpClient.Redirect.NEVER);
      if (ca != null) {
        try {
          http.sslContext(CaFile.sslContext(ca));
        } catch (TlsFileException e) {
          throw new IllegalArgumentException(e.getMessage(), e);
        }
      } else if (gateways.stream().allMatch(gateway -> gateway.getScheme().equals("http"))) {
        // The default context parses the JDK's trust store, which slows a short program down.
        http.sslContext(trustingNobody());
      }
      return http.build();
    }

    private static SSLContext trustingNobody() {
      try {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[0], null);
        return context;
      } catch (GeneralSecurityException impossible) {
        throw new IllegalStateException("every JDK has TLS", impossible);
      }
    }

    public QuorateClient build() {
      // Token requests carry no access token.
      Transport anonymous =
          new Transport(
              httpClient(),
              new GatewayFailover(gateways),
              new TokenSupplier(tokens, stale -> stale),
              retries,
              timeout,
              timeout.dividedBy(2),
              userAgent,
              null);
      Transport gateway = anonymous.withCredentials(credentials(new Auth(anonymous)));
      if (requiredTenant != null && issuerTokenFile == null) {
        gateway = gateway.withCredentials(new TenantCheck(gateway, requiredTenant));
      }
      return new QuorateClient(isDirect ? Direct.addTo(gateway, nodeTls, nodeTimeouts) : gateway);
    }

    private TokenSource credentials(Auth auth) {
      if (issuerTokenFile == null) {
        return new TokenSupplier(tokens, auth::refresh);
      }
      IssuerTokenFile file = new IssuerTokenFile(issuerTokenFile, issuerTenant);
      return new ExchangedTokens(
          () -> file.exchange(auth), InstantSource.system(), TokenSource::runInOwnThread);
    }
  }
}
