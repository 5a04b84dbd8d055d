import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.quorate.client.*;
import io.quorate.client.admin.*;
import io.quorate.client.admin.BackupRequests.*;
import io.quorate.client.admin.MemberRequests.*;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * A program as users write them, against the Java client, the HTTP routes and the gRPC messages of
 * the release that its directory is named after. It covers what the earlier release's program does
 * not. It is never changed: a later release compiles and runs it as it is. Its cluster has four
 * nodes, of which n4 is no member of g1.
 */
public final class ClientProgram {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String TENANT = "program";
  private static final HttpClient HTTP = HttpClient.newHttpClient();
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
    throw new AssertionError("expected an error");
  }

  private static QuorateClient client() {
    return QuorateClient.builder(url).tokens(TokenStore.inMemory()).timeout(PATIENCE).build();
  }

  /** Arguments: the gateway's URL, the password of the user "admin". */
  public static void main(String[] arguments) throws Exception {
    url = URI.create(arguments[0]);
    password = arguments[1];
    try (QuorateClient staff = client();
        QuorateClient owner = client()) {
      staff.auth().login("system", "admin", password);
      Admin admin = staff.admin();
      admin.call(
          new TenantRequests.CreateTenant(
              TENANT, 4, List.of(), null, null, null, new NewTenant.Owner("ann", password)));
      soon(() -> owner.auth().login(TENANT, "ann", password) != null, "the owner signs in");
      soon(() -> owner.kv().put("a", "one".getBytes(UTF_8)) != null, "the tenant serves");
      backups(admin, owner);
      schedules(admin);
      members(admin);
      routes(staff.auth().accessToken());
      grpc(owner.auth().accessToken());
      records();
    }
    System.out.println("checks: " + checks);
  }

  private static JobInfo ended(Admin admin, JobInfo job) throws Exception {
    soon(() -> admin.call(new GetJob(job.jobId())).hasEnded(), job);
    JobInfo ended = admin.call(new GetJob(job.jobId()));
    check(ended.state().equals("ok") && ended.error() == null && ended.isSame(job), ended);
    return ended;
  }

  private static String value(Kv kv, String key) {
    return kv.get(key).map(found -> new String(found.value(), UTF_8)).orElse("absent");
  }

  private static void backups(Admin admin, QuorateClient owner) throws Exception {
    JobInfo job = ended(admin, admin.call(new CreateBackup(TENANT)));
    check(job.target().startsWith("backup/"), job);
    String id = job.target().substring("backup/".length());
    BackupInfo backup = admin.call(new GetBackup(id));
    same(List.of(TENANT, 4, 1L), List.of(backup.tenant(), backup.shards(), backup.keys()));
    same(admin.cluster().clusterId(), backup.clusterId());
    same(1L, backup.parts().stream().mapToLong(BackupInfo.Part::keys).sum());
    same(TENANT, backup.tenants().get(0).name());
    check(Instant.parse(backup.createdAt()).getEpochSecond() > 0 && !backup.scheduled(), backup);
    same(id, admin.call(new VerifyBackup(id)).backupId());
    same(id, owner.admin().call(new ListBackups()).get(0).backupId());
    same(ErrorCode.BACKUP_NOT_FOUND, error(() -> admin.call(new GetBackup("absent"))));

    owner.kv().put("a", "two".getBytes(UTF_8));
    owner.kv().put("b", "new".getBytes(UTF_8));
    RestorePlan plan = admin.call(new PlanRestore(id, "program-2", null, null));
    same(List.of("new_tenant", TENANT, 1L), List.of(plan.kind(), plan.source(), plan.keys()));
    same("in_place", admin.call(new PlanRestore(id, null, null, TENANT)).kind());

    JobInfo restore = ended(admin, owner.admin().call(new RestoreBackup(id, null, null)));
    check(admin.call(new ListRestores()).stream().anyMatch(restore::isSame), restore);
    same("ok", admin.call(new CancelRestore(restore.jobId())).state());
    try (QuorateClient copy = client()) {
      soon(() -> copy.auth().login(restore.tenant(), "ann", password) != null, restore);
      soon(() -> value(copy.kv(), "a").equals("one"), "the restored value");
      same("absent", value(copy.kv(), "b"));
    }

    JobInfo inPlace = ended(admin, admin.call(new RestoreInPlace(id, TENANT, null, "a")));
    same(List.of("one", "new"), List.of(value(owner.kv(), "a"), value(owner.kv(), "b")));
    same(id, admin.call(new DeleteBackup(id)).backupId());
    same(TENANT, admin.call(new GetBackup(inPlace.savedAs())).tenant());
  }

  private static void schedules(Admin admin) {
    BackupScheduleInfo schedule =
        admin.call(
            new ScheduleBackups(TENANT, "0 3 29 2 *", "Europe/Berlin", 3, 2, 1, 6, true, "30d"));
    same(
        List.of("0 3 29 2 *", "Europe/Berlin", 3, 2, 1, 6, true, "30d"),
        List.of(
            schedule.cron(),
            schedule.timeZone(),
            schedule.keep(),
            schedule.keepDays(),
            schedule.keepWeeks(),
            schedule.keepMonths(),
            schedule.trial(),
            schedule.keepWithin()));
    check(schedule.nextAt().contains("-02-29T"), schedule);
    same(7, admin.call(new ScheduleBackups(TENANT, "0 3 29 2 *", null, null)).keep());
    admin.call(new UnscheduleBackups(TENANT));
    check(
        admin.call(new ListBackupSchedules()).stream().noneMatch(s -> s.tenant().equals(TENANT)),
        "the schedule is deleted");
  }

  private static void members(Admin admin) throws Exception {
    MembershipPlan plan = admin.call(new AddMember("g1", "n4", true, true));
    GroupPlan group = plan.groups().get(0);
    same(List.of("n4"), group.learners());
    same(group.votersBefore(), group.voters());
    same(1, group.failuresTolerated());
    ended(admin, admin.call(new AddMember("g1", "n4", true, false, plan.planId())).job());
    soon(
        () -> admin.members("g1").stream().anyMatch(m -> m.nodeId().equals("n4") && m.learner()),
        "n4 is a learner");
    same(ErrorCode.MEMBER_EXISTS, error(() -> admin.call(new AddMember("g1", "n4", true, true))));
    ended(admin, admin.call(new RemoveMember("g1", "n4", false)).job());
    soon(() -> admin.members("g1").size() == 3, "n4 has left");
    GroupPlan replaced = admin.call(new ReplaceMember("g1", "n1", "n4", true)).groups().get(0);
    check(replaced.voters().contains("n4") && !replaced.voters().contains("n1"), replaced);
    same(1, admin.call(new DrainNode("n1", "n4", List.of("g1"), true)).groups().size());
    same(3, admin.call(new CreateGroup(List.of(), true)).groups().get(0).voters().size());
    check(!admin.call(new CreateJoinToken("1m")).token().isEmpty(), "a join token");
    check(admin.call(new ListJobs()).size() >= 2, "jobs");
  }

  private static JsonNode send(String token, int status, String method, String path, String body)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(url.resolve(path))
            .version(HttpClient.Version.HTTP_1_1)
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != status) {
      throw new IllegalStateException(path + ": " + response.statusCode() + " " + response.body());
    }
    return new ObjectMapper().readTree(response.body());
  }

  private static void has(JsonNode object, String members) {
    for (String member : members.split(" ")) {
      check(!object.at("/" + member).isMissingNode(), member + " in " + object);
    }
  }

  private static JsonNode job(String token, String path, String body) throws Exception {
    String job = "/admin/v1/jobs/" + send(token, 201, "POST", path, body).get("job_id").asText();
    soon(() -> send(token, 200, "GET", job, "").hasNonNull("ended_at"), job);
    JsonNode ended = send(token, 200, "GET", job, "");
    check(ended.get("state").asText().equals("ok"), ended);
    has(ended, "kind target subject started_at progress restart error tenant saved_as");
    return ended;
  }

  private static void routes(String token) throws Exception {
    String target = job(token, "/admin/v1/backups?tenant=" + TENANT, "").get("target").asText();
    String id = target.substring("backup/".length());
    String backup = "/admin/v1/backups/" + id;
    has(
        send(token, 200, "GET", backup, ""),
        "format backup_id cluster_id tenant shards created_at keys size_bytes scheduled group"
            + " parts/0/file parts/0/group_id parts/0/first_shard parts/0/last_shard"
            + " parts/0/revision parts/0/keys parts/0/size_bytes tenants/0/tenant_id");
    has(send(token, 200, "GET", "/admin/v1/backups", ""), "items/0/backup_id");
    has(send(token, 200, "POST", backup + ":verify", "{}"), "backup_id");
    has(
        send(token, 200, "POST", backup + ":plan-restore", "{'into':'program-3'}"),
        "backup_id kind source target created_at keys size_bytes replaced_keys estimated_seconds");
    String restore = "{'backup':'" + id + "','into':'program-3','shards':1,'prefix':'b'}";
    same("program-3", job(token, "/admin/v1/restores", restore).get("tenant").asText());
    has(send(token, 200, "GET", "/admin/v1/restores", ""), "items/0/job_id");
    String reader =
        send(token, 200, "POST", "/admin/v1/tenants/program-3:read", "{}")
            .get("access_token")
            .asText();
    soon(() -> send(reader, 200, "GET", "/v1/kv", "").get("items").size() == 1, "one key");
    same("new", send(reader, 200, "GET", "/v1/kv", "").at("/items/0/value").asText());

    String schedule = "/admin/v1/backup-schedules/" + TENANT;
    has(
        send(token, 200, "PUT", schedule, "{'cron':'0 3 29 2 *','keep':2,'keep_within':'1d'}"),
        "tenant cron time_zone keep keep_days keep_weeks keep_months trial next_at keep_within");
    send(token, 204, "DELETE", schedule, "");
    has(
        send(token, 200, "POST", "/admin/v1/groups/g1/members?dry_run=true", "{'node':'n4'}"),
        "plan_id groups/0/group_id groups/0/voters_before groups/0/voters groups/0/learners"
            + " groups/0/failures_tolerated groups/0/copy_bytes groups/0/warnings");
    send(token, 200, "DELETE", backup, "");
    same("backup_not_found", send(token, 404, "GET", backup, "").get("code").asText());
  }

  /** A message by field numbers, as stubs that were generated from the release's files send it. */
  private static ByteString message(Object... numbersAndValues) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < numbersAndValues.length; i += 2) {
      UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
      Object value = numbersAndValues[i + 1];
      if (value instanceof Number number) {
        field.addVarint(number.longValue());
      } else {
        field.addLengthDelimited(
            value instanceof String text ? ByteString.copyFromUtf8(text) : (ByteString) value);
      }
      message.mergeField((Integer) numbersAndValues[i], field.build());
    }
    return message.build().toByteString();
  }

  private static ByteString bytes(ByteString message, int... path) throws Exception {
    ByteString inner = message;
    for (int number : path) {
      inner = UnknownFieldSet.parseFrom(inner).getField(number).getLengthDelimitedList().get(0);
    }
    return inner;
  }

  private static long number(ByteString message, int number) throws Exception {
    return UnknownFieldSet.parseFrom(message).getField(number).getVarintList().get(0);
  }

  private record Grpc(io.vertx.core.http.HttpClient client, String token) {
    /** Returns the first message of the response. */
    ByteString call(String method, int status, ByteString request) {
      Buffer frame =
          Buffer.buffer().appendByte((byte) 0).appendInt(request.size()).appendBytes(request.toByteArray());
      Buffer body = Buffer.buffer();
      String found =
          client
              .request(HttpMethod.POST, url.getPort(), url.getHost(), "/quorate.v1." + method)
              .compose(
                  call ->
                      call.putHeader("content-type", "application/grpc")
                          .putHeader("te", "trailers")
                          .putHeader("authorization", "Bearer " + token)
                          .send(frame)
                          .compose(
                              response ->
                                  response
                                      .body()
                                      .map(body::appendBuffer)
                                      .map(
                                          unused ->
                                              response.headers().contains("grpc-status")
                                                  ? response.getHeader("grpc-status")
                                                  : response.getTrailer("grpc-status"))))
              .await();
      same(method + " " + status, method + " " + found);
      return status == 0
          ? ByteString.copyFrom(body.getBytes(5, 5 + body.getInt(1)))
          : ByteString.EMPTY;
    }
  }

  private static void grpc(String token) throws Exception {
    Vertx vertx = Vertx.vertx();
    try {
      var options =
          new HttpClientOptions()
              .setProtocolVersion(HttpVersion.HTTP_2)
              .setHttp2ClearTextUpgrade(false);
      Grpc grpc = new Grpc(vertx.createHttpClient(options), token);
      ByteString create = message(1, "grpc/a", 2, "one", 3, message(1, 1));
      long revision = number(grpc.call("Kv/Put", 0, create), 1);
      grpc.call("Kv/Put", 10, create);
      ByteString record = bytes(grpc.call("Kv/Get", 0, message(1, "grpc/a")), 1);
      same("one", bytes(record, 2).toStringUtf8());
      same(revision, number(record, 3));
      grpc.call("Kv/Get", 5, message(1, "grpc/none"));
      ByteString page = grpc.call("Kv/Scan", 0, message(1, "grpc/", 4, 10));
      same("grpc/a", bytes(page, 1, 1).toStringUtf8());
      ByteString batch = grpc.call("Kv/Batch", 0, message(1, message(1, message(1, "grpc/a"))));
      same("one", bytes(batch, 1, 1, 1, 2).toStringUtf8());
      ByteString swap =
          message(1, message(1, "grpc/a", 6, revision), 2, message(2, message(1, "grpc/a", 2, "2")));
      same(1L, number(grpc.call("Kv/Txn", 0, swap), 1));
      same(1L, number(grpc.call("Kv/Delete", 0, message(1, "grpc/a")), 2));
      long lease = number(grpc.call("Lease/Grant", 0, message(1, 60_000)), 1);
      same(60_000L, number(grpc.call("Lease/TimeToLive", 0, message(1, lease)), 2));
      ByteString holder = bytes(grpc.call("Lock/Lock", 0, message(1, "lock", 2, lease)), 1);
      check(number(holder, 3) > 0, "a fencing token");
      grpc.call("Lock/Unlock", 0, message(1, "lock", 2, lease));
      grpc.call("Lease/Revoke", 0, message(1, lease));
    } finally {
      vertx.close().await();
    }
  }

  /** Programs build these records in their own tests, so the constructors must stay. */
  private static void records() {
    String time = "2026-12-31T00:00:00Z";
    JobInfo job = new JobInfo("1", "k", "t", "ok", "s", time, time, null, null, null, null, null);
    var parts = List.of(new BackupInfo.Part("f", "g1", 0, 0, 1, 1, 1));
    var tenants = List.of(new BackupInfo.Tenant("t", 3, 1));
    var group = new GroupPlan("g1", List.of(), List.of(), 0, 1, 0, List.of(), List.of());
    var member =
        new MemberInfo(
            "n1", "leader", false, "up", 1, 2, 1, 1, 0, "", 0, 0, List.of(), 0, null, null, null);
    List<Object> built =
        List.of(
            new BackupInfo(2, "b", "c", "t", 1, time, 1, 1, false, parts, tenants, null),
            new BackupScheduleInfo("t", "* * * * *", "UTC", 1, 0, 0, 0, false, time, null),
            new RestorePlan("b", "new_tenant", null, null, time, 1, 1, 0, 1),
            new MembershipPlan(List.of(group), job, null),
            new GroupInfo(
                "g1", "healthy", "n1", 1, 1, 1, 1, 0, 0, 0, 1, 1, 0, 0, 0, 1, List.of(member), List.of()),
            new Health("healthy", time, List.of(new Finding("error", "c", "s", "m", "r"))),
            new CreateBackup("system", "g1"),
            new CreateGroupBackup("g1"),
            new TryBackup("b"),
            new RestoreBackup("b", "t", 1, null, "latest", null),
            new RestoreCluster("b", "latest"),
            new RecoverGroup("g1", true, null),
            ScanRequest.prefix(new byte[1]).withBefore(Duration.ofMinutes(1)));
    same(13, built.size());
  }
}
