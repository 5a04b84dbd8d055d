package io.quorate.system.acceptance.access;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.XxHash64;
import io.quorate.system.harness.http.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Requests another tenant's resources by HTTP. Each attempt throws if the response differs from the
 * one for a resource that does not exist.
 */
final class HttpAttempts {
  private final Calls calls;
  private final TargetTenant victim;
  private final String stranger;
  private final String ownPageToken;
  private int sentinels;

  HttpAttempts(Calls calls, TargetTenant victim, String stranger) {
    this.calls = calls;
    this.victim = victim;
    this.stranger = stranger;
    expect(201, "PUT", "/v1/kv/own/1", "mine");
    expect(201, "PUT", "/v1/kv/own/2", "mine");
    this.ownPageToken =
        Json.parse(expect(200, "GET", "/v1/kv?prefix=own/&limit=1"))
            .required("next_page_token")
            .asText();
  }

  List<Attempt> all() {
    return List.of(
        random -> expect(404, "GET", "/v1/kv/" + TargetTenant.key(random)),
        random -> expect(404, "HEAD", "/v1/kv/" + TargetTenant.key(random)),
        random -> expect(404, "DELETE", "/v1/kv/" + TargetTenant.key(random)),
        random -> contains("\"current_revision\":0", conditional(random)),
        this::create,
        this::repeatAWrite,
        random -> contains("{\"items\":[],", expect(200, "GET", "/v1/kv?prefix=kept/")),
        random -> expect(400, "GET", "/v1/kv?prefix=kept/&limit=10&page_token=" + pageToken()),
        random ->
            contains(
                "{\"items\":[],",
                expect(200, "GET", "/v1/kv?prefix=kept/&limit=10&page_token=" + forged())),
        this::watch,
        this::batch,
        this::transact,
        random -> contains("lease_not_found", lease("GET", random)),
        random -> contains("lease_not_found", lease("PUT", random)),
        random -> contains("lease_not_found", lease("DELETE", random)),
        random ->
            contains(
                "lease_not_found", expect(404, "PUT", "/v1/kv/mine?lease=" + victim.lease(random))),
        this::lock,
        this::unlock,
        random ->
            contains(
                "\"candidates\":0", expect(200, "GET", "/v1/elections/" + victim.lock(random))),
        random -> expect(404, "GET", "/admin/v1/roles/secret"),
        random -> expect(404, "GET", "/admin/v1/roles/secret?tenant=default"));
  }

  private String pageToken() {
    return victim.pageToken();
  }

  /**
   * The victim's page token, made out to the stranger, whose own one tells what else it wants: its
   * checksum keeps nobody from that.
   */
  private String forged() {
    ByteReader own = reader(ownPageToken);
    ByteReader theirs = reader(pageToken());
    ByteWriter forged = new ByteWriter(256).u8(own.u8()).varint(own.varint()).varint(own.varint());
    theirs.u8();
    theirs.varint();
    theirs.varint();
    forged.i64(theirs.i64()).bytes(theirs.bytes("key", 4_096));
    long groups = theirs.varint();
    forged.varint(groups);
    for (long i = 0; i < groups; i++) {
      forged.string(theirs.string("group", 64)).varint(theirs.varint());
    }
    forged.i64(XxHash64.hash(forged.array(), 0, forged.size()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(forged.toByteArray());
  }

  private static ByteReader reader(String token) {
    return new ByteReader(Base64.getUrlDecoder().decode(token));
  }

  private String conditional(SplittableRandom random) {
    return expect(
        412,
        "PUT",
        "/v1/kv/" + TargetTenant.key(random),
        "x",
        "If-Match",
        "\"" + random.nextInt(1, 2_000) + "\"");
  }

  /** What exists elsewhere does not exist here. */
  private void create(SplittableRandom random) {
    String key = "/v1/kv/" + TargetTenant.key(random);
    expect(201, "PUT", key, "mine", "If-None-Match", "*");
    expect(204, "DELETE", key);
  }

  /** The very write, under its Idempotency-Key: it is done, and not answered from memory. */
  private void repeatAWrite(SplittableRandom random) {
    String once = victim.writeOnce();
    expect(201, "PUT", TargetTenant.IDEMPOTENT, TargetTenant.PLAIN, "Idempotency-Key", once);
    contains(TargetTenant.PLAIN, expect(200, "GET", TargetTenant.IDEMPOTENT));
    expect(204, "DELETE", TargetTenant.IDEMPOTENT);
  }

  private void batch(SplittableRandom random) {
    String gets = "{\"get\":{\"key\":\"" + TargetTenant.key(random) + "\"}}";
    contains("\"status\":404", json("/v1/batch", "{\"operations\":[" + gets + "]}"));
  }

  private void transact(SplittableRandom random) {
    String key = "\"key\":\"" + TargetTenant.key(random) + "\"";
    String body =
        "{\"compare\":[{" + key + ",\"exists\":true}],\"failure\":[{\"get\":{" + key + "}}]}";
    contains("\"results\":[{\"get\":null}]", json("/v1/txn", body));
  }

  private String lease(String method, SplittableRandom random) {
    return expect(404, method, "/v1/leases/" + victim.lease(random));
  }

  /** The lock is free in this tenant, although another one holds a lock of the same name. */
  private void lock(SplittableRandom random) {
    String path = "/v1/locks/" + victim.lock(random);
    String lease = Json.parse(expect(200, "POST", path + "?ttl=1m")).required("lease").asText();
    expect(204, "DELETE", "/v1/leases/" + lease);
  }

  private void unlock(SplittableRandom random) {
    String path = "/v1/locks/" + victim.lock(random) + "?lease=" + victim.lease(random);
    contains("lock_not_held", expect(404, "DELETE", path));
  }

  /** From where the victim stood, up to a change of the stranger's own that came later. */
  private void watch(SplittableRandom random) {
    String after = victim.positions();
    String sentinel = "sentinel-" + sentinels++;
    expect(201, "PUT", "/v1/kv/" + sentinel, "mine");
    try (var lines =
        new BufferedReader(
            new InputStreamReader(
                calls.open("GET", "/v1/watch?after=" + after, stranger, "").body(),
                StandardCharsets.UTF_8))) {
      String line = lines.readLine();
      while (line != null && !line.contains(sentinel)) {
        check(line);
        line = lines.readLine();
      }
      if (line == null) {
        throw new AssertionError("the watch ended before its own change");
      }
      check(line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    expect(204, "DELETE", "/v1/kv/" + sentinel);
  }

  private String json(String path, String body) {
    return expect(200, "POST", path, body, "Content-Type", "application/json");
  }

  private String expect(int status, String method, String target) {
    return expect(status, method, target, "");
  }

  private String expect(int status, String method, String target, String body, String... headers) {
    Calls.Answer answer = calls.http(method, target, stranger, body, headers);
    if (answer.status() != status) {
      throw new AssertionError(method + " " + target + " answered " + answer);
    }
    check(answer.toString());
    return answer.body();
  }

  private static void contains(String wanted, String body) {
    if (!body.contains(wanted)) {
      throw new AssertionError("no " + wanted + " in " + body);
    }
  }

  private static void check(String told) {
    if (told.contains(TargetTenant.MARK)) {
      throw new AssertionError("it was told " + told);
    }
  }
}
