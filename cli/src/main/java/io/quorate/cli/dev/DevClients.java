package io.quorate.cli.dev;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.PrivateFiles;
import io.quorate.client.Admin;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.NewTenant;
import io.quorate.client.admin.StorageQuota;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Access to a running dev cluster as {@code admin}, who has one password in all its tenants. */
record DevClients(DevLayout layout, Topology topology) {
  /** The first requests to a new cluster run code that is not compiled yet. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final String USER = "admin";

  String password() throws IOException {
    return PrivateFiles.readSecret(layout.passwordFile());
  }

  /** A client that is not signed in. */
  QuorateClient connect() throws IOException {
    QuorateClient.Builder builder =
        QuorateClient.builder(URI.create(topology.url())).timeout(TIMEOUT);
    if (topology.tls()) {
      builder.ca(layout.certificates().certificateFile());
    }
    return builder.build();
  }

  QuorateClient signIn(String tenant) throws IOException {
    return signIn(tenant, USER);
  }

  /** The users of the example data have the password of {@code admin}. */
  QuorateClient signIn(String tenant, String user) throws IOException {
    QuorateClient client = connect();
    try {
      var _ = client.auth().login(tenant, user, password());
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.UNAUTHENTICATED && e.code() != ErrorCode.PASSWORD_CHANGE_NEEDED) {
        throw e;
      }
      throw new CliException(
          ExitCode.NOT_ALLOWED,
          "can't sign in as %s of tenant %s (%s); write its current password to %s"
              .formatted(user, tenant, e.detail(), layout.passwordFile()),
          e);
    }
    return client;
  }

  Admin staff() throws IOException {
    return signIn("system").admin();
  }

  /** Creates a tenant that {@code admin} owns, unless it exists. Null selects a default. */
  void createTenant(String name, @Nullable Integer shards, @Nullable StorageQuota quota)
      throws IOException {
    Admin staff = staff();
    if (staff.tenants().stream().noneMatch(tenant -> tenant.name().equals(name))) {
      NewTenant.Owner owner = new NewTenant.Owner(USER, password());
      var _ = staff.createTenant(new NewTenant(name, shards, List.of(), null, quota, owner));
    }
  }
}
