package io.quorate.gateway.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.EventStream;
import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.op.ChangeFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The gauge of halted deliveries follows the folders that clients watch. */
final class DeliveryMonitorTest {
  private final EdgeFixture edge = EdgeFixture.start(EdgeFixture.limits(20_000));
  private final List<EventStream> watches = new ArrayList<>();

  @AfterEach
  void stop() {
    watches.forEach(EventStream::close);
    edge.close();
  }

  @Test
  void countsAFailedTurnAndALostInstanceOfAWatchedFolder() throws InterruptedException {
    for (String prefix : List.of("web", "unwatched")) {
      put(prefix, "instances/a", "{}");
      put(prefix, "record", turn("HTTP 503"));
    }
    watch("web");
    awaitHalted(1);

    put("web", "record", turn(""));
    awaitHalted(0);

    RawHttp.once(
        edge.port(), "DELETE", "/v1/kv/" + folder("web") + "instances/a", EdgeFixture.OWNER, null);
    awaitHalted(1);
  }

  @Test
  void aHaltThatSeveralEventLoopsReportCountsOnce() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    GatewayMetrics metrics = new GatewayMetrics(registry);
    for (int tenantId : List.of(2, 2, 2, 3)) {
      metrics.haltedDelivery(new DeliveryFolder(tenantId, "deliveries/{web/}/"), 1);
    }
    metrics.haltedDelivery(new DeliveryFolder(2, "deliveries/{web/}/"), -1);

    assertThat(registry.get("quorate.gateway.halted.deliveries").gauge().value()).isEqualTo(2);
  }

  @Test
  void onlyTheWatchOfAWholeFolderIsThatOfAnInstance() {
    assertThat(List.of("", "deliveries/{", "deliveries/{a/}/instances/", "deliveries/{a/}/", "b}/"))
        .filteredOn(prefix ->
            DeliveryFolder.isWatchedBy(
                WatchedKeys.ofPrefix(2, prefix.getBytes(UTF_8), ChangeFilter.ALL)))
        .containsExactly("deliveries/{a/}/");
  }

  @Test
  void oneTenantsWatchesCostABoundedRound() {
    Predicate<WatchedKeys> selection = DeliveryMonitor.boundedSelection();

    assertThat(IntStream.range(0, 10_000).mapToObj(i -> folderOf(2, "p" + i)).filter(selection))
        .hasSize(DeliveryMonitor.MAX_FOLDERS_PER_TENANT);
    assertThat(selection).accepts(folderOf(3, "p"));
  }

  @Test
  void foldersWithEqualHashesHaveAnOrder() {
    assertThat(folderOf(2, "Aa"))
        .hasSameHashCodeAs(folderOf(2, "BB"))
        .isLessThan(folderOf(2, "BB"));
  }

  @Test
  void aDamagedOrHugeRecordIsNoHalt() throws InterruptedException {
    watch("web");
    for (String record : List.of("{", turn("x".repeat(100_000)))) {
      put("web", "record", turn("HTTP 503"));
      awaitHalted(1);
      put("web", "record", record);
      awaitHalted(0);
    }
  }

  private static WatchedKeys folderOf(int tenantId, String prefix) {
    byte[] path = ("deliveries/{" + prefix + "}/").getBytes(UTF_8);
    return WatchedKeys.ofPrefix(tenantId, path, ChangeFilter.ALL);
  }

  private static String folder(String prefix) {
    return "deliveries/%7B" + prefix + "/%7D/";
  }

  private static String turn(String failure) {
    return "{\"format\":1,\"turns\":[{\"instance\":\"a\",\"failure\":\"" + failure + "\"}]}";
  }

  private void watch(String prefix) {
    String target = "/v1/watch?prefix=" + folder(prefix);
    EventStream watch = EventStream.open(edge.port(), target, EdgeFixture.OWNER);
    watches.add(watch);
    assertThat(watch.status()).isEqualTo(200);
  }

  private void put(String prefix, String name, String value) {
    String target = "/v1/kv/" + folder(prefix) + name;
    RawHttp.Answer answer =
        RawHttp.once(edge.port(), "PUT", target, EdgeFixture.OWNER, value.getBytes(UTF_8));
    assertThat(answer.status()).isBetween(200, 201);
  }

  private void awaitHalted(int count) throws InterruptedException {
    Eventually.until(() ->
        (int) edge.meters().get("quorate.gateway.halted.deliveries").gauge().value() == count);
  }
}
