package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.LiveMap;
import io.quorate.client.Lock;
import io.quorate.client.QuorateClient;
import io.quorate.client.Transaction;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the commands of a {@link LibraryDriver} with the Java client. */
final class JavaScenarioDriver {
  private final AtomicInteger wrongStates = new AtomicInteger();
  private QuorateClient client;
  private String prefix;
  private LiveMap map;
  private Lock lock;

  public static void main(String[] arguments) {
    PrintStream replies = System.out;
    System.setOut(System.err);
    JavaScenarioDriver driver = new JavaScenarioDriver();
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .map(driver::reply)
        .forEach(replies::println);
  }

  private Object reply(String line) {
    try {
      return run(line.split(" ", -1));
    } catch (QuorateException e) {
      System.err.println(e.detail());
      return e.code().code();
    }
  }

  private Object run(String[] words) {
    return switch (words[0]) {
      case "open" -> open(words[1], words[2], words[3]);
      case "transfer" -> transfer();
      case "state" ->
          map.snapshot().entrySet().stream()
              .map(entry -> entry.getKey() + "=" + entry.getValue().valueText())
              .collect(Collectors.joining(" "));
      case "wrong" -> wrongStates.get();
      case "failure" -> map.failure().map(error -> error.code().code()).orElse("none");
      case "lock" -> {
        lock = client.locks().lock(prefix, Duration.ofSeconds(Long.parseLong(words[1])));
        yield lock.fencingToken();
      }
      case "lost" -> lock.isLost();
      case "notified" -> lock.onLost().toCompletableFuture().isDone();
      case "guarded" ->
          client
              .kv()
              .commit(lock.whileHeld().then().increment("guarded/" + prefix, 1).build())
              .succeeded();
      case "close" -> close();
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    };
  }

  private String open(String urls, String token, String newPrefix) {
    client =
        QuorateClient.builder(Stream.of(urls.split(",", -1)).map(URI::create).toList())
            .timeout(Duration.ofMinutes(2))
            .build();
    client.auth().loginWithApiKey(token);
    prefix = newPrefix;
    wrongStates.set(0);
    map = client.kv().liveMap(prefix);
    map.addListener(update -> {
      if (LiveBalances.total(update.snapshot()) != 0) {
        wrongStates.incrementAndGet();
      }
    });
    return "ok";
  }

  private long transfer() {
    String account = prefix + "account-" + ThreadLocalRandom.current().nextInt(32);
    return client
        .kv()
        .commit(Transaction.always().increment(prefix + "count", 1).increment(account, -1).build())
        .counted(0)
        .count();
  }

  private String close() {
    map.close();
    if (lock != null) {
      try {
        lock.close();
      } catch (QuorateException e) {
        // Some scenarios take the lock away.
        if (e.code() != ErrorCode.LEASE_NOT_FOUND) {
          throw e;
        }
      }
      lock = null;
    }
    client.close();
    return "ok";
  }
}
