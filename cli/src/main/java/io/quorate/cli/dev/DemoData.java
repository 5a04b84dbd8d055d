package io.quorate.cli.dev;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.CliException;
import io.quorate.client.Admin;
import io.quorate.client.Lease;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.GetJob;
import io.quorate.client.admin.StorageQuota;
import io.quorate.client.admin.UserInfo;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The example data of {@code quorate dev --demo}: the tenants, users and keys of {@code demo.json},
 * a lock and a backup. Nothing that exists is replaced, so an interrupted run can be repeated.
 */
record DemoData(DevClients clients) {
  private static final String TENANT = "default";
  private static final String LOCK = "schema-migration";
  static final String SUMMARY =
      "the examples are in the tenants default, payments and search; default also has the users developer and support, several versions of "
          + DemoHistory.KEY
          + ", the lock "
          + LOCK
          + " and a backup";
  private static final Duration LOCK_TTL = Duration.ofDays(30);
  private static final StorageQuota QUOTA = new StorageQuota(64L << 20, 10_000L, null);
  private static final long POLL_MS = 100;
  private static final ObjectMapper JSON = new ObjectMapper();

  /** One entry of {@code demo.json}; {@code users} has the role of each user. */
  record ExampleTenant(String name, Map<String, String> users, Map<String, JsonNode> keys) {}

  void write() throws IOException, InterruptedException {
    try (InputStream file = DemoData.class.getResourceAsStream("demo.json")) {
      for (ExampleTenant tenant : JSON.readValue(file, ExampleTenant[].class)) {
        fill(tenant);
      }
    }
    try (QuorateClient owner = clients.signIn(TENANT)) {
      holdLock(owner);
      backUp(owner.admin());
    }
  }

  private void fill(ExampleTenant tenant) throws IOException {
    clients.createTenant(tenant.name(), null, QUOTA);
    try (QuorateClient owner = clients.signIn(tenant.name())) {
      List<String> users = owner.identities().users().stream().map(UserInfo::username).toList();
      for (Map.Entry<String, String> user : tenant.users().entrySet()) {
        if (!users.contains(user.getKey())) {
          List<String> roles = List.of(user.getValue());
          var _ = owner.identities().createUser(user.getKey(), roles, clients.password());
        }
      }
      if (tenant.keys().get(DemoHistory.KEY) instanceof ObjectNode last) {
        new DemoHistory(clients, tenant.name()).write(owner, last);
      }
      for (Map.Entry<String, JsonNode> key : tenant.keys().entrySet()) {
        if (owner.kv().get(key.getKey()).isEmpty()) {
          var _ = owner.kv().put(key.getKey(), JSON.writeValueAsBytes(key.getValue()));
        }
      }
    }
  }

  /** The lock outlives this process, because its lease is neither renewed nor revoked. */
  private static void holdLock(QuorateClient owner) {
    Lease lease = owner.leases().hold(LOCK_TTL);
    if (owner.locks().tryLock(LOCK, lease, Duration.ZERO).isPresent()) {
      lease.abandon();
    } else {
      lease.close();
    }
  }

  private static void backUp(Admin admin) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + DevClients.TIMEOUT.toNanos();
    JobInfo job = admin.call(new CreateBackup(TENANT));
    while (!job.hasEnded() && System.nanoTime() - deadlineNanos < 0) {
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
      job = admin.call(new GetJob(job.jobId()));
    }
    if (!job.state().equals("ok")) {
      throw CliException.error(
          "the example backup did not finish: %s; repeat the command to try again"
              .formatted(Objects.requireNonNullElse(job.error(), "its job is " + job.state())));
    }
  }
}
