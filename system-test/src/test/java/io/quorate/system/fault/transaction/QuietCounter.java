package io.quorate.system.fault.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.RestoreBackup;
import io.quorate.client.admin.JobInfo;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.move.Moves;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/** A tenant in both groups that counts up one key now and then, and is restored to past times. */
final class QuietCounter {
  static final String NAME = "quiet";
  private static final String PASSWORD = "a long enough password";
  private static final String KEY = "counter";

  private final URI gateway;
  private final AdminApi admin;
  private final Moves jobs;
  private final Session owner;

  /** The write at each index has stored that index. */
  private final List<Write> writes = new CopyOnWriteArrayList<>();

  private record Write(Instant sent, Instant acknowledged) {}

  QuietCounter(NetworkedCluster cluster, Moves jobs) throws IOException, InterruptedException {
    this.gateway = cluster.url("gw1");
    this.admin = cluster.admin("gw1");
    this.jobs = jobs;
    String tenant = "{\"name\":\"%s\",\"owner\":{\"username\":\"ann\",\"password\":\"%s\"}}";
    admin.send("POST", "/admin/v1/tenants", tenant.formatted(NAME, PASSWORD)).expect(201);
    jobs.move(NAME, "g1", "0-7");
    jobs.move(NAME, "g2", "8-15");
    this.owner = new Session(gateway, NAME, "ann", PASSWORD);
    write();
  }

  void write() throws IOException {
    try (KvApi kv = new KvApi(gateway, owner)) {
      Instant sent = Instant.now();
      kv.put(KEY, Integer.toString(writes.size()));
      writes.add(new Write(sent, Instant.now()));
    }
  }

  String backUp() throws InterruptedException {
    JobInfo job = jobs.awaitOk(jobs.staff().admin().call(new CreateBackup(NAME)));
    return job.target().substring("backup/".length());
  }

  /** Restores a copy, which must have the value that the key had at the time that it reports. */
  void restoreAt(String backup, Instant time) throws IOException, InterruptedException {
    String copy = "copy-" + time.getEpochSecond();
    JobInfo job =
        jobs.awaitOk(
            jobs.staff()
                .admin()
                .call(new RestoreBackup(backup, copy, null, null, time.toString(), null)));
    Instant reached = Instant.parse(Objects.requireNonNull(job.reachedAt()));
    assertThat(reached).isBetween(time.minusMillis(1_001), time);
    // The reported time is rounded down to milliseconds.
    Instant latest = reached.plusMillis(1);
    assertThat(valueIn(copy))
        .as("the counter at " + reached)
        .isBetween(
            writes.stream().filter(write -> write.acknowledged().isBefore(reached)).count() - 1,
            writes.stream().filter(write -> write.sent().isBefore(latest)).count() - 1);
  }

  /** The gateway learns of a restored tenant a moment after its job ends. */
  private long valueIn(String tenant) throws InterruptedException {
    return Long.parseLong(
        Await.until(
                tenant + " is served",
                () -> {
                  String path = "/admin/v1/tenants/" + tenant + ":read";
                  String token =
                      admin.send("POST", path, "{}").json().required("access_token").asText();
                  try (HttpConnection connection = new HttpConnection(gateway, 30_000)) {
                    return connection.send(
                        "GET", "/v1/kv/" + KEY, new byte[0], "Authorization", "Bearer " + token);
                  }
                },
                response -> response.status() == 200)
            .text());
  }
}
