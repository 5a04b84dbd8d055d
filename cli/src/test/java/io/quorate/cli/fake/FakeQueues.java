package io.quorate.cli.fake;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code /v1/locks} and {@code /v1/elections}: queues of leases, in which nobody waits at the
 * server. Tokens are 1, 2 and so on.
 */
final class FakeQueues {
  private static final Pattern LEASE = Pattern.compile("[?&]lease=([0-9]+)");

  private record Candidate(long lease, long token, String value) {}

  private final FakeLeases leases;
  private final Map<String, List<Candidate>> queues = new HashMap<>();
  private long tokens;

  FakeQueues(FakeLeases leases) {
    this.leases = leases;
  }

  synchronized void handle(HttpExchange exchange, String target, byte[] body) throws IOException {
    String name = target.split("\\?", 2)[0];
    if (name.equals("/v1/locks")) {
      FakeGateway.json(exchange, listed().toString());
      return;
    }
    boolean isLock = name.startsWith("/v1/locks/");
    List<Candidate> queue = queues.computeIfAbsent(name, _ -> new ArrayList<>());
    queue.removeIf(place -> !leases.has(place.lease()));
    switch (exchange.getRequestMethod()) {
      case "POST" -> FakeGateway.json(exchange, take(queue, target, body, isLock).toString());
      case "DELETE" -> {
        queue.removeIf(place -> place.lease() == lease(target));
        FakeGateway.send(exchange, 204, new byte[0]);
      }
      default -> FakeGateway.json(exchange, shown(queue, isLock).toString());
    }
  }

  private ObjectNode listed() {
    ObjectNode list = FakeGateway.JSON.createObjectNode();
    var items = list.putArray("items");
    queues.forEach((path, queue) -> {
      queue.removeIf(place -> !leases.has(place.lease()));
      if (path.startsWith("/v1/locks/") && !queue.isEmpty()) {
        items.add(
            shown(queue, true)
                .put("name", path.substring("/v1/locks/".length()))
                .put("waiting", queue.size() - 1));
      }
    });
    return list;
  }

  private ObjectNode take(List<Candidate> queue, String target, byte[] body, boolean isLock) {
    long lease = lease(target);
    if (queue.stream().noneMatch(place -> place.lease() == lease)) {
      queue.add(new Candidate(lease, ++tokens, new String(body, StandardCharsets.UTF_8)));
    }
    Candidate first = queue.get(0);
    if (first.lease() != lease) {
      if (!target.contains("keep=true")) {
        queue.removeIf(place -> place.lease() == lease);
      }
      throw new FakeGateway.Refusal(
          isLock ? ErrorCode.LOCK_HELD : ErrorCode.NOT_ELECTED, "by lease " + first.lease());
    }
    return json(first);
  }

  private static ObjectNode shown(List<Candidate> queue, boolean isLock) {
    ObjectNode shown = FakeGateway.JSON.createObjectNode();
    if (!queue.isEmpty()) {
      Candidate first = queue.get(0);
      shown.set(
          isLock ? "holder" : "leader",
          json(first).put("value", first.value()).put("mod_revision", first.token()));
    }
    var waiting = shown.putArray("queue");
    queue.stream().skip(1).forEach(place -> waiting.add(json(place)));
    return shown;
  }

  private static ObjectNode json(Candidate place) {
    return FakeGateway.JSON
        .createObjectNode()
        .put("lease", Long.toString(place.lease()))
        .put("fencing_token", place.token())
        .put("user", "ada")
        .put("address", "10.0.0.7")
        .put("since", "2026-01-31T09:00:00.123Z");
  }

  private static long lease(String target) {
    Matcher named = LEASE.matcher(target);
    if (!named.find()) {
      throw new FakeGateway.Refusal(ErrorCode.INVALID_ARGUMENT, "no lease");
    }
    return Long.parseLong(named.group(1));
  }
}
