import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.*;
import io.quorate.client.admin.*;
import io.quorate.proto.error.*;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A program against the Java client of the release that its directory is named after. It covers
 * what the programs of earlier releases do not, and is never changed. Its cluster has the release's
 * stored data, with two groups and a version rule for config/.
 */
public final class ClientProgram {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static URI url;
  private static String password;
  private static int checks;

  private ClientProgram() {}

  private static void check(boolean holds, Object what) {
    checks++;
    if (!holds) {
      throw new AssertionError("check " + checks + ": " + what);
    }
  }

  private static void same(Object expected, Object found) {
    check(expected.equals(found), "expected " + expected + ", found " + found);
  }

  /** Gateways learn of a change a moment later. */
  private static void soon(Callable<Boolean> condition, Object what) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    Object problem = "";
    while (System.nanoTime() - end < 0) {
      try {
        if (condition.call()) {
          checks++;
          return;
        }
      } catch (QuorateException | IllegalStateException e) {
        problem = e;
      }
      Thread.sleep(50);
    }
    check(false, what + " " + problem);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static QuorateClient signIn(String tenant) {
    QuorateClient client = QuorateClient.builder(List.of(url, url)).timeout(PATIENCE).build();
    client.auth().login(tenant, "admin", password);
    return client;
  }

  public static void main(String[] arguments) throws Exception {
    url = URI.create(arguments[0]);
    password = arguments[1];
    QuorateClient client = signIn("default");
    wholeTransactions(client.kv());
    changes(client);
    check(client.auth().apiKey().isEmpty(), "a password is no API key");
    administration(signIn("system").admin());
    System.out.println("checks: " + checks);
  }

  private static void wholeTransactions(Kv kv) throws Exception {
    Operations puts = Transaction.when().then().put(bytes("program/map/0"), bytes("new"));
    for (int i = 1; i < 20; i++) {
      puts = puts.put(bytes("program/map/" + i), bytes("new"));
    }
    kv.put("program/map/0", bytes("old"));
    try (LiveMap map = kv.liveMap("program/map/", new LiveMapOptions(100, 1 << 20));
        Watch watch = kv.watch(WatchRequest.prefix(bytes("program/map/")).withAtomic())) {
      same("old", map.get("0").orElseThrow().valueText());
      var updated = new CompletableFuture<LiveMap.Update>();
      map.addListener(updated::complete);
      kv.commit(puts.build());
      same(20, watch.next(PATIENCE).orElseThrow().changes().size());
      LiveMap.Update update = updated.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      same(20, update.differences().size());
      same("old", update.differences().get(0).before().valueText());
      same(20, map.snapshot().size());
      check(map.failure().isEmpty(), "the map is current");
    }
  }

  private static void changes(QuorateClient client) {
    Kv kv = client.kv();
    kv.put("program/changed/a", bytes("one"));
    kv.delete("program/changed/a");
    RecentChanges.Item last =
        client.browse().changes(bytes("program/changed/")).findFirst().orElseThrow().items().get(0);
    same("admin", last.author().user());
    check(last.keys().get(0).isDeletion(), "the deletion comes first");
    check(!kv.purge(bytes("program/changed/a")).compacted(), "other keys keep their versions");
    check(client.admin().tenantUsage("default").keptBytes() > 0, "the kept versions");
  }

  private static void administration(Admin admin) throws Exception {
    var schedule =
        new BackupRequests.ScheduleGroupBackups(
            "g2", "0 3 29 2 *", null, 2, null, null, null, null, null, null, null);
    same("g2", admin.call(schedule).group());
    admin.call(new BackupRequests.UnscheduleGroupBackups("g2"));
    SnapshotInfo snapshot = admin.createSnapshot("g2", null);
    admin.call(new GroupRequests.DeleteSnapshot("g2", snapshot.snapshotId(), null));
    soon(
        () -> admin.snapshots("g2").stream().noneMatch(s -> s.snapshotId().equals(snapshot.snapshotId())),
        "the snapshot is deleted");
  }
}
