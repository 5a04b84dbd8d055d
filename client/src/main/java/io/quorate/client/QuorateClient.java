package io.quorate.client;

import io.quorate.proto.tls.CaFile;
import io.quorate.proto.tls.TlsFileException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a cluster's gateway.
 *
 * <pre>{@code
 * QuorateClient client = QuorateClient.builder(URI.create("http://127.0.0.1:8080")).build();
 * client.auth().login("default", "admin", password);
 * client.kv().put("greeting", "hello".getBytes(UTF_8));
 * }</pre>
 *
 * <p>Safe for many threads; keep one and share it. Threads and connections end when it is no longer
 * reachable, except those to storage nodes ({@link Builder#direct()}), which {@link #close} ends.
 */
public final class QuorateClient implements AutoCloseable {
  private final Transport transport;

  private QuorateClient(Transport transport) {
    this.transport = transport;
  }

  public static Builder builder(URI server) {
    return new Builder(server);
  }

  public Auth auth() {
    return new Auth(transport);
  }

  public Kv kv() {
    return new Kv(transport);
  }

  public Leases leases() {
    return new Leases(new AsyncLeases(transport));
  }

  /** The same data, by calls that do not wait. */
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

  /** The users of the caller's own tenant. */
  public Identities identities() {
    return new Identities(transport, null);
  }

  /** The users of any tenant, for staff. */
  public Identities identities(String tenant) {
    return new Identities(transport, tenant);
  }

  public URI server() {
    return transport.server();
  }

  /**
   * How many calls storage nodes have answered to this client; 0 if it does not go to them.
   *
   * @see Builder#direct()
   */
  public long directAnswers() {
    Direct direct = transport.direct();
    return direct == null ? 0 : direct.answered();
  }

  /**
   * Ends the connections to storage nodes, for this client and those that {@link #withTimeout} made
   * of it. Calls that are under way there fail. Without {@link Builder#direct()} there is nothing
   * to end.
   */
  @Override
  public void close() {
    Direct direct = transport.direct();
    if (direct != null) {
      direct.close();
    }
  }

  /** The same client with another deadline for its calls. */
  public QuorateClient withTimeout(Duration timeout) {
    return new QuorateClient(transport.withTimeout(timeout));
  }

  /** Settings; all but the server have defaults. */
  public static final class Builder {
    private final URI server;
    private TokenStore tokens = TokenStore.inMemory();
    private RetryPolicy retries = RetryPolicy.DEFAULT;
    private Duration timeout = Duration.ofSeconds(10);
    private Duration connectTimeout = Duration.ofSeconds(3);
    private String userAgent = "quorate-java";
    private boolean isDirect;
    private @Nullable NodeTls nodeTls;
    private @Nullable Path ca;

    private Builder(URI server) {
      String scheme = server.getScheme();
      boolean http = "http".equals(scheme) || "https".equals(scheme);
      if (!http || server.getHost() == null) {
        throw new IllegalArgumentException("not an http(s) URL: " + server);
      }
      String text = server.toString();
      this.server = text.endsWith("/") ? URI.create(text.substring(0, text.length() - 1)) : server;
    }

    public Builder tokens(TokenStore newTokens) {
      tokens = newTokens;
      return this;
    }

    public Builder retries(RetryPolicy newRetries) {
      retries = newRetries;
      return this;
    }

    /** How long a call may take, with all its attempts. */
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
     * Trusts these authorities, and no others, to sign the gateway's certificate. The file is read
     * again when it has changed.
     *
     * @param pemFile one certificate or more; without one, those that the JDK knows are trusted
     */
    public Builder ca(Path pemFile) {
      ca = pemFile;
      return this;
    }

    /**
     * Gets, puts, deletions, increments, appends, transactions and batches go straight to the
     * storage node that leads the key's group, one hop less. All other calls go through the
     * gateway, and so does everything while nodes can't be reached, or where the operator does not
     * allow clients to go there ({@code gateway.direct_access}). Errors and promises are the same;
     * a write has one id on both ways. A node gets two seconds to answer, then its answer is taken
     * for lost. A client should be closed then.
     *
     * <p>What still goes through the gateway: conditions with several revisions, transactions made
     * from JSON, and those that only delete ranges. The parts of a batch for different groups are
     * calls of their own: one may fail alone, and its operations say so.
     */
    public Builder direct() {
      isDirect = true;
      nodeTls = null;
      return this;
    }

    /** As {@link #direct()}, where storage nodes want TLS. */
    public Builder direct(NodeTls tls) {
      isDirect = true;
      nodeTls = tls;
      return this;
    }

    public QuorateClient build() {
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
      }
      // Requests for tokens are sent without one.
      Transport anonymous =
          new Transport(
              http.build(),
              server,
              new TokenSupplier(tokens, stale -> stale),
              retries,
              timeout,
              userAgent,
              null);
      Auth auth = new Auth(anonymous);
      Transport gateway = anonymous.withCredentials(new TokenSupplier(tokens, auth::refresh));
      return new QuorateClient(isDirect ? gateway.by(new Direct(gateway, nodeTls)) : gateway);
    }
  }
}
