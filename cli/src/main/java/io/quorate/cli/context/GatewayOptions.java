package io.quorate.cli.context;

import io.quorate.cli.ShellCommand;
import io.quorate.cli.context.ConnectionOptions.Audience;
import io.quorate.client.Admin;
import io.quorate.client.QuorateClient;
import io.quorate.proto.op.Limits;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/**
 * The options of every command that calls a gateway. A command that is a method takes them as a
 * mixin; one that is a class inherits them through {@link GatewayCommand}.
 */
public class GatewayOptions extends ShellCommand {
  @Mixin protected ConnectionOptions connection = new ConnectionOptions();

  private @Nullable QuorateClient lastClient;

  /** Connects as a user of a tenant. */
  public QuorateClient client() {
    return client(Audience.DATA);
  }

  public QuorateClient client(Audience audience) {
    return connect(audience).client();
  }

  /** The options with which a printed command reaches the same cluster. */
  public String connectionArguments() {
    return connection.arguments();
  }

  public ConnectionOptions.Connection connect(Audience audience) {
    ConnectionOptions.Connection opened = connection.open(shell, audience);
    lastClient = opened.client();
    return opened;
  }

  /** Waits until the changes of rights that this command has made are in force on all servers. */
  public void awaitRevocation() {
    shell.out().flush();
    new RevocationWait(
            Objects.requireNonNull(lastClient).admin()::call, shell::say, System::nanoTime)
        .run();
  }

  /** See {@link ConnectionOptions#requireChosenTenant}. */
  public void requireChosenTenant() {
    connection.requireChosenTenant();
  }

  /** Connects as staff. */
  public Admin admin() {
    return client(Audience.STAFF).admin();
  }

  /** Sets the deadline of requests, unless --timeout was given. */
  public void defaultTimeout(int seconds) {
    if (connection.timeoutSeconds == null) {
      connection.timeoutSeconds = seconds;
    }
  }

  /**
   * For a request that reads all data: raises a given --timeout, and otherwise waits as long as the
   * gateway does.
   */
  public void timeoutAtLeast(int seconds) {
    connection.timeoutSeconds =
        connection.timeoutSeconds == null
            ? Limits.MAX_FULL_PASS_SECONDS
            : Math.max(connection.timeoutSeconds, seconds);
  }
}
