package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Kv;
import io.quorate.client.ScanRequest;
import io.quorate.system.harness.Await;
import java.io.IOException;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.Future;

/** The accounts of one library in one scenario, and the checks of their state. */
final class LibraryLedger {
  final LibraryDriver driver;
  final String prefix;
  private final Kv observer;
  private long transfers;

  LibraryLedger(LibraryDriver driver, Kv observer) {
    this.driver = driver;
    this.observer = observer;
    this.prefix = driver.language + "/" + UUID.randomUUID() + "/";
  }

  void transfer(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      assertAppliedOnce(driver.send("transfer"));
    }
  }

  void assertAppliedOnce(Future<String> transfer) throws Exception {
    assertThat(transfer.get()).as("the count of " + prefix).isEqualTo(Long.toString(++transfers));
  }

  /** The number of transfers that the cluster has applied, but the library has not returned. */
  long unacknowledged() {
    return Long.parseLong(observer.get(prefix + "count").orElseThrow().valueText()) - transfers;
  }

  void assertMapCatchesUp() throws IOException, InterruptedException {
    StringJoiner stored = new StringJoiner(" ");
    observer
        .scan(ScanRequest.prefix(prefix.getBytes(UTF_8)))
        .forEachRemaining(
            key -> stored.add(key.keyText().substring(prefix.length()) + "=" + key.valueText()));
    await("state", stored.toString());
    expect("wrong", "0");
    assertThat(unacknowledged()).as(prefix).isZero();
  }

  void expect(String command, String reply) throws IOException {
    assertThat(driver.call(command)).as("%s: %s", driver.language, command).isEqualTo(reply);
  }

  void await(String command, String reply) throws InterruptedException {
    Await.until(
        driver.language + ": " + command + " is " + reply,
        () -> driver.call(command),
        reply::equals);
  }
}
