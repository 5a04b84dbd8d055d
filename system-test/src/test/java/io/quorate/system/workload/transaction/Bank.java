package io.quorate.system.workload.transaction;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.harness.http.Json;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * The transactions of a bank whose keys have no tags, and the invariants of its states. Money moves
 * between accounts, and into a limited number of deposits. A comparison of numbers prevents
 * overdrafts, and a comparison of the deposits' count keeps their limit.
 */
public final class Bank {
  public static final String PREFIX = "bank/";
  static final int ACCOUNTS = 32;
  static final int MAX_DEPOSITS = 3;
  static final long OPENING_BALANCE = 1_000;
  static final String DEPOSITS = PREFIX + "deposit/";
  private static final int DEPOSIT_KEYS = 12;

  private Bank() {}

  public static String account(int number) {
    return PREFIX + "account/" + number;
  }

  /** Gives all accounts their opening balance, and deletes all deposits. */
  public static ObjectNode opening() {
    ObjectNode request = Json.object();
    for (int i = 0; i < ACCOUNTS; i++) {
      put(request, account(i), OPENING_BALANCE);
    }
    operation(request, "delete_range").put("prefix", DEPOSITS);
    return request;
  }

  /** A transfer, or the creation or repayment of a deposit. */
  static ObjectNode next(Random random) {
    int from = random.nextInt(ACCOUNTS);
    int deposit = random.nextInt(DEPOSIT_KEYS);
    return switch (random.nextInt(8)) {
      case 0 -> deposit(account(from), deposit);
      case 1 -> repayment(account(from), deposit);
      default ->
          transfer(
              account(from),
              account((from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS),
              random.nextLong(1, OPENING_BALANCE / 2));
    };
  }

  public static ObjectNode transfer(String from, String to, long amount) {
    return increment(withdrawal(from, amount), to, amount);
  }

  private static ObjectNode withdrawal(String account, long amount) {
    ObjectNode request = Json.object();
    compare(request).put("key", account).put("op", ">=").put("number", amount);
    return increment(request, account, -amount);
  }

  /** Each deposit has an amount of its own, so that two faults don't cancel each other out. */
  private static ObjectNode deposit(String account, int number) {
    ObjectNode request = withdrawal(account, number + 1L);
    compare(request).put("key", DEPOSITS + number).put("exists", false);
    compare(request).put("prefix", DEPOSITS).put("op", "<").put("count", MAX_DEPOSITS);
    put(request, DEPOSITS + number, number + 1L);
    return request;
  }

  private static ObjectNode repayment(String account, int number) {
    ObjectNode request = Json.object();
    compare(request).put("key", DEPOSITS + number).put("exists", true);
    operation(request, "delete").put("key", DEPOSITS + number);
    return increment(request, account, number + 1L);
  }

  /** Reads all keys of the bank as a range. */
  static ObjectNode statement() {
    ObjectNode request = Json.object();
    operation(request, "range").put("prefix", PREFIX);
    return request;
  }

  private static ObjectNode increment(ObjectNode request, String key, long by) {
    operation(request, "increment").put("key", key).put("by", by);
    return request;
  }

  private static void put(ObjectNode request, String key, long value) {
    operation(request, "put").put("key", key).put("value", Long.toString(value));
  }

  private static ObjectNode compare(ObjectNode request) {
    return request.withArrayProperty("compare").addObject();
  }

  private static ObjectNode operation(ObjectNode request, String kind) {
    ArrayNode operations = request.withArrayProperty("success");
    return operations.addObject().putObject(kind);
  }

  /** The keys and values of a scan's items. */
  public static Map<String, String> state(Iterable<JsonNode> items) {
    Map<String, String> state = new TreeMap<>();
    items.forEach(
        item -> state.put(item.required("key").asText(), item.required("value").asText()));
    return state;
  }

  private static long deposits(Map<String, String> state) {
    return state.keySet().stream().filter(key -> key.startsWith(DEPOSITS)).count();
  }

  /** Fails unless a state of one instant is whole, and has at most the allowed deposits. */
  public static void requireConsistent(String what, Map<String, String> state) {
    requireWhole(what, state);
    if (deposits(state) > MAX_DEPOSITS) {
      throw new AssertionError(what + " has too many deposits: " + state);
    }
  }

  /**
   * Fails unless a state has the opening total and no overdraft. If each group was read at an
   * instant of its own, it can have a deposit without the repayment that made room for it.
   */
  public static void requireWhole(String what, Map<String, String> state) {
    long total = state.values().stream().mapToLong(Long::parseLong).sum();
    if (total != ACCOUNTS * OPENING_BALANCE || state.size() - deposits(state) != ACCOUNTS) {
      throw new AssertionError("%s has a total of %s: %s".formatted(what, total, state));
    } else if (state.values().stream().anyMatch(value -> Long.parseLong(value) < 0)) {
      throw new AssertionError(what + " has an overdraft: " + state);
    }
  }
}
