package io.quorate.junit;

import io.quorate.client.QuorateClient;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;

/** A tenant of a test server, with an API key of its owner. Thread-safe. */
public final class TestTenant implements AutoCloseable {
  private final String name;
  private final String token;
  private final QuorateClient client;
  private final Runnable delete;
  private final AtomicBoolean closed = new AtomicBoolean();

  TestTenant(String name, String token, QuorateClient client, Runnable delete) {
    this.name = name;
    this.token = token;
    this.client = client;
    this.delete = delete;
  }

  /** The gateway's URL. */
  public URI url() {
    return client.server();
  }

  /** The owner's API key, which is also a bearer token. */
  public String token() {
    return token;
  }

  public String name() {
    return name;
  }

  /** A client that is signed in as the owner. Each call returns the same one. */
  public QuorateClient client() {
    return client;
  }

  /** Deletes the tenant with all its data. Further calls do nothing. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      client.close();
      delete.run();
    }
  }

  @Override
  public String toString() {
    return "TestTenant[" + name + " at " + url() + "]";
  }
}
