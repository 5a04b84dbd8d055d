import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.*;
import io.quorate.client.admin.*;
import io.quorate.proto.error.*;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Condition;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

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

  private static ErrorCode error(Runnable call) {
    try {
      call.run();
    } catch (QuorateException e) {
      return e.code();
    }
    throw new AssertionError("the call succeeded");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static QuorateClient signIn(String tenant) {
    QuorateClient client = QuorateClient.builder(url).timeout(PATIENCE).build();
    client.auth().login(tenant, "admin", password);
    return client;
  }

  public static void main(String[] arguments) throws Exception {
    url = URI.create(arguments[0]);
    password = arguments[1];
    QuorateClient client = signIn("default");
    bulkWrites(client.kv());
    transactions(client.kv());
    browsing(client);
    reverts(client);
    versions(client);
    administration(signIn("system").admin());
    System.out.println("checks: " + checks);
  }

  private static void bulkWrites(Kv kv) {
    check(kv.bulkAdvice().available(), "bulk writes");
    BulkWrite accounts = new BulkWrite();
    for (int i = 0; i < 20; i++) {
      accounts.put(bytes("program/bank/" + i), bytes("100"));
    }
    same(20, kv.bulk(accounts, "accounts").written());
    same(1, kv.bulk(new BulkWrite().ifAbsent().put(bytes("program/bank/0"), bytes("0"))).skipped());
    Batch batch =
        new Batch().increment(bytes("program/n"), 4).append(bytes("program/n"), bytes("2"));
    check(kv.batch(batch).stream().allMatch(BatchResult::ok), "the batch");
    same("42", kv.get("program/n").orElseThrow().valueText());
  }

  private static void transactions(Kv kv) {
    Operations payout =
        Transaction.when()
            .number("program/bank/0", Relation.GREATER_OR_EQUAL, 100)
            .count("program/bank/", Relation.EQUAL, 20)
            .then()
            .increment(bytes("program/bank/0"), -19, Condition.EXISTS);
    for (int i = 1; i < 20; i++) {
      payout = payout.increment("program/bank/" + i, 1);
    }
    Transaction transaction = payout.otherwise().range("program/bank/", 5).build();
    try (Watch watch = kv.watch(WatchRequest.prefix(bytes("program/bank/")).withTransactions())) {
      same(81L, kv.commit(transaction).counted(0).count());
      WatchEvent first = watch.next(PATIENCE).orElseThrow();
      same(2, first.parts());
      same(first.transactionId(), watch.next(PATIENCE).orElseThrow().transactionId());
      same("admin", first.changes().get(0).modifiedBy().orElseThrow().user());
    }
    TransactionResult.Rows rows = kv.commit(transaction).rows(0);
    same(5, rows.items().size());
    check(rows.more(), "more rows");
    long total =
        kv.transact(
            txn -> {
              long sum = 0;
              for (KeyValue account : txn.range("program/bank/")) {
                sum += Long.parseLong(account.valueText());
              }
              txn.put("program/total", bytes(Long.toString(sum)));
              txn.delete("program/n");
              return sum;
            });
    same(2_000L, total);
    same("2000", kv.get("program/total").orElseThrow().valueText());
  }

  private static void browsing(QuorateClient client) {
    Browse browse = client.browse();
    byte[] prefix = bytes("program/");
    same(List.of(true, false), browse.list(prefix, bytes("/")).map(Browse.Name::isFolder).toList());
    same(1L, browse.search(prefix, bytes("total")).count());
    same(20L, browse.count(prefix, bytes("bank")));
    try (Lock lock = client.locks().lock("program", PATIENCE)) {
      same(List.of("program"), client.locks().list().stream().map(held -> held.name()).toList());
    }
    same(List.of(), client.tenantSessions().tenants());
    same(List.of(), client.auth().signOnIssuers());
    same(List.of(), client.identities().grants());
  }

  private static void reverts(QuorateClient client) throws Exception {
    Kv kv = client.kv();
    byte[] prefix = bytes("program/bank/");
    Scan scan = kv.scan(ScanRequest.prefix(prefix).withSnapshot(true));
    same(20L, scan.stream().count());
    String position = scan.position();
    kv.deletePrefix(prefix);
    same(20L, kv.scan(ScanRequest.prefix(prefix).withAsOf(position)).stream().count());
    Admin admin = client.admin();
    var preview = new RevertRequests.PreviewRevert(prefix, null, position, true, null, null);
    same("undelete", admin.call(preview).items().get(0).effect());
    String job =
        admin.call(new RevertRequests.StartRevert(prefix, null, position, true)).job().jobId();
    soon(
        () -> admin.call(new RevertRequests.GetRevert(job)).job().state().equals("ok"),
        "the revert");
    same("81", kv.get("program/bank/0").orElseThrow().valueText());
  }

  private static void versions(QuorateClient client) {
    Kv kv = client.kv();
    byte[] key = bytes("config/program");
    long first = kv.put(key, bytes("one")).modRevision();
    kv.put(key, bytes("two"));
    check(kv.get(key).orElseThrow().modifiedAt().isPresent(), "the time");
    List<Browse.HistoryEntry> history = client.browse().history(key).toList();
    same("one", history.get(1).record().valueText());
    same("admin", history.get(1).author().user());
    same(1L, kv.purge(key).purged());
    same(ErrorCode.REVISION_COMPACTED, error(() -> kv.get(key, ReadOptions.atRevision(first))));
    same(3, client.admin().setVersionRule("default", bytes("program/"), 3).versions());
    same(2, client.admin().versionRules("default").size());
    client.admin().deleteVersionRule("default", bytes("program/"));
  }

  private static void administration(Admin admin) {
    same(0, admin.call(new MoveRequests.ListShards("default")).get(0).firstShard());
    var move = new MoveRequests.MoveTenant("default", "g2", null, true, null, null);
    same("g1", admin.call(move).moves().get(0).from());
    var current = admin.call(new DefinitionRequests.GetDefinition("acme"));
    var put =
        new DefinitionRequests.PutDefinition(
            "acme", current.definition(), false, true, current.etag(), null);
    same(current.definition(), admin.call(put).definition());
    same(1, admin.call(new EtcdRequests.GetEtcdAccess("etcd")).shards());
    same(3, admin.call(new GroupRequests.ListScrubs("g1")).items().size());
    check(admin.call(new AutopilotRequests.GetAutopilot()).reason() != null, "the autopilot");
  }
}
