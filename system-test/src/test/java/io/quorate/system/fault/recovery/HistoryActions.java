package io.quorate.system.fault.recovery;

import static io.quorate.system.fault.recovery.RecoveryJudge.PRECISION_MS;
import static io.quorate.system.fault.recovery.RecoverySequence.millis;
import static io.quorate.system.fault.recovery.RecoverySequence.say;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.fault.recovery.RecoveryJudge.Success;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Scans and reverts, which need no backup. Their results go to the judge. For one thread. */
final class HistoryActions {
  /** One page has all keys of the writer. */
  static final String SCAN = "/v1/kv?limit=1000&prefix=" + ChainWriter.PREFIX;

  private static final Pattern CLI_ERROR = Pattern.compile("error: (\\w+):");

  private final RecoverySequence sequence;
  private final RecoveryJudge judge;
  private final List<TenantHistory> history;

  HistoryActions(RecoverySequence sequence) {
    this.sequence = sequence;
    this.judge = sequence.judge;
    this.history = List.of(sequence.history);
  }

  static Map<String, String> state(JsonNode page) {
    if (page.hasNonNull("next_page_token")) {
      throw new IllegalStateException("the scan has more than one page: " + page);
    }
    Map<String, String> state = new HashMap<>();
    for (JsonNode item : page.required("items")) {
      state.put(item.required("key").asText(), item.required("value").asText());
    }
    return state;
  }

  /** The keys now; the writer must be paused. */
  Map<String, String> current() throws InterruptedException {
    JudgedGateway gateway = sequence.gateway();
    JsonNode page = gateway.insist(gateway.user, "GET", SCAN, "");
    for (JsonNode item : page.required("items")) {
      judge
          .numbers()
          .read(
              item.required("key").asText(),
              item.required("mod_revision").asLong(),
              item.required("value").asText());
    }
    return state(page);
  }

  /** Judges that no acknowledged write is lost. */
  void checkCurrent() throws InterruptedException {
    sequence.writer().pause();
    Map<String, String> state = current();
    judge.observed(Claim.at("the current state", history, state, System.currentTimeMillis()));
    sequence.writer().resume();
  }

  private Optional<JsonNode> scan(String option) throws InterruptedException {
    JudgedGateway gateway = sequence.gateway();
    return JudgedGateway.body(
        "the scan with " + option, gateway.send(gateway.user, "GET", SCAN + "&" + option, ""));
  }

  void scanSnapshot() throws InterruptedException {
    long sentMs = System.currentTimeMillis();
    Optional<JsonNode> page = scan("consistency=snapshot");
    if (page.isPresent()) {
      long nowMs = System.currentTimeMillis();
      judge.succeeded(
          Success.SNAPSHOT_SCAN,
          new Claim("a snapshot scan", history, state(page.get()), sentMs, nowMs, Set.of()));
    }
  }

  void scanAt(long ms) throws InterruptedException {
    long sentMs = System.currentTimeMillis();
    long ageMs = Math.max(1, sentMs - ms);
    Optional<JsonNode> page = scan("before=" + ageMs + "ms");
    if (page.isPresent()) {
      String what = "the scan of " + ageMs + " ms before";
      judgePast(Success.SCAN_BEFORE, what, page.get(), state(page.get()), sentMs - ageMs, ageMs);
    }
  }

  /**
   * A read of the past is the state of all groups at the stated time, since the nodes of a test
   * share a clock. The age counts from an instant before the response.
   */
  private void judgePast(
      Success kind,
      String what,
      JsonNode result,
      Map<String, String> state,
      long wantedMs,
      long ageMs) {
    long reachedMs = millis(result, "as_of");
    long latestMs = System.currentTimeMillis() - ageMs;
    judge.reached(what, reachedMs, wantedMs - PRECISION_MS, latestMs);
    say(what + " reached " + Instant.ofEpochMilli(reachedMs));
    judge.succeeded(kind);
    judge.observed(Claim.at(what, history, state, reachedMs));
  }

  /** Reverts with the CLI. A revert that fails must change nothing. */
  void revertTo(long ms) throws IOException, InterruptedException {
    sequence.writer().pause();
    // This also renews a token that the cluster no longer accepts.
    Map<String, String> before = current();
    JudgedGateway gateway = sequence.gateway();
    String token = gateway.user.authorization().substring("Bearer ".length());
    long sentMs = System.currentTimeMillis();
    long ageMs = Math.max(1, sentMs - ms);
    String line =
        "kv revert --prefix %s --before %sms --yes -o json".formatted(ChainWriter.PREFIX, ageMs);
    Command.Ended ended =
        Cli.runInProcess(
            Map.of("QUORATE_URL", gateway.url.toString(), "QUORATE_TOKEN", token),
            new byte[0],
            List.of(line.split(" ", -1)));
    Map<String, String> state = current();
    String what = "the revert to " + ageMs + " ms before";
    if (ended.exitCode() == 0) {
      judgePast(Success.REVERT, what, Json.parse(ended.out()), state, sentMs - ageMs, ageMs);
    } else {
      say(what + " is rejected: " + ended.err().strip());
      Matcher code = CLI_ERROR.matcher(ended.err());
      judge.rejected(what, code.find() ? code.group(1) : "", ended.err());
      if (!state.equals(before)) {
        judge.violated(what + " has failed, and changed keys");
      }
    }
    if (!state.equals(before)) {
      sequence.history.replace(sentMs, System.currentTimeMillis(), state, Set.of());
    }
    sequence.writer().resume();
  }
}
