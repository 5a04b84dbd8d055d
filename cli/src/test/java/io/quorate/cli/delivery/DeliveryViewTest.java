package io.quorate.cli.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.delivery.DeliveryRecord.Turn;
import io.quorate.proto.admin.ApiJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The instances a, b and c serve the state "old", and the prefix has the state "new". */
final class DeliveryViewTest {
  private final Map<String, InstanceReport> instances =
      new HashMap<>(Map.of("a", serving("old"), "b", serving("old"), "c", serving("old")));
  private final Turn first = new Turn("a", "web-1", "new", "");
  private final Turn second = new Turn("b", "web-2", "new", "");
  private final DeliveryRecord begun = DeliveryRecord.EMPTY.withPassed("old").with(first);

  private static InstanceReport serving(String state) {
    return new InstanceReport(1, "web", state, "");
  }

  private DeliveryView view(DeliveryRecord record) {
    return new DeliveryView(record, instances);
  }

  @Test
  void theFirstInstanceTriesAlone() {
    assertThat(view(begun).mayTry("b", "new", 2)).isFalse();
    assertThat(view(begun).mayTry("b", "newer", 2)).isFalse();
    DeliveryView proven = view(begun.ended(first).with(second));
    assertThat(proven.mayTry("c", "new", 2)).isTrue();
    assertThat(proven.mayTry("c", "new", 1)).isFalse();
  }

  @Test
  void aFailureWithAnUnknownOutcomeIsRepeatedOnlyWhileItsTurnIsOpen() {
    Turn failed = first.failed("503");
    TurnResult repeated = TurnResult.of(failed).afterUnknownOutcome();
    DeliveryRecord resumed = begun.ended(failed).without(failed::equals);
    DeliveryRecord passedElsewhere = resumed.with(second).ended(second);

    assertThat(repeated.applyTo(begun).turns()).containsExactly(failed);
    assertThat(repeated.applyTo(resumed)).isEqualTo(resumed);
    assertThat(repeated.applyTo(passedElsewhere)).isEqualTo(passedElsewhere);
    assertThat(TurnResult.of(failed).applyTo(resumed).turns()).containsExactly(failed);
  }

  @Test
  void anExitWithAnUnknownOutcomeIsRepeatedOnlyWhileItsStateCountsAsPassed() {
    Turn exited = first.failed("exit code 1");
    TurnResult repeated = TurnResult.afterCheck(exited).afterUnknownOutcome();
    DeliveryRecord passed = begun.ended(first);
    DeliveryRecord resumed = passed.ended(exited).without(exited::equals);

    assertThat(repeated.applyTo(passed).turns()).containsExactly(exited);
    assertThat(repeated.applyTo(resumed)).isEqualTo(resumed);
  }

  @Test
  void aFailureHaltsOnlyItsStateWhateverOthersReportLater() {
    DeliveryRecord halted = begun.with(second).ended(first.failed("503")).ended(second);

    assertThat(halted.ended(first.failed("503"))).isEqualTo(halted);
    assertThat(halted.passed()).containsExactly("old");
    assertThat(view(halted).mayTry("c", "new", 9)).isFalse();
    assertThat(view(halted).mayTry("c", "newer", 1)).isTrue();
    assertThat(view(halted).withoutOldHalts("new")).isEqualTo(halted);
    assertThat(view(halted).withoutOldHalts("old").turns()).isEmpty();
  }

  @Test
  void aLostInstanceHaltsUntilItReportsItsSuccess() {
    instances.remove("a");

    assertThat(view(begun).haltsOf("new")).containsExactly(first.failed(DeliveryView.LOST));
    assertThat(view(begun.ended(first)).mayTry("b", "new", 1)).isTrue();
  }

  @Test
  void anInstanceThatIsDownGoesFirst() {
    instances.put("c", new InstanceReport(1, "web", "old", "refused"));

    assertThat(instances.keySet())
        .filteredOn(id -> view(DeliveryRecord.EMPTY).mayTry(id, "new", 1))
        .containsExactly("c");
    assertThat(view(DeliveryRecord.EMPTY).hasDelivered("old")).isFalse();
  }

  @Test
  void aStartingInstanceNeedsATurnUntilAllHaveTheChange() {
    assertThat(view(begun.ended(first)).needsNoTurn("new")).isFalse();
    assertThat(view(DeliveryRecord.EMPTY).goodStatesBefore("new")).containsExactly("old");
    instances.replaceAll((id, report) -> serving("new"));
    assertThat(view(begun.ended(first)).needsNoTurn("new")).isTrue();
  }

  @Test
  void theKeysKeepTheirFormat() {
    String record =
        "{\"format\":1,\"passed\":[\"old\"],\"turns\":[{\"instance\":\"a\",\"name\":\"web-1\",\"state\":\"new\",\"failure\":\"\"}]}";
    String report = "{\"format\":1,\"name\":\"web\",\"state\":\"old\",\"problem\":\"\"}";
    DeliveryKeys keys = new DeliveryKeys("web/");

    assertThat(keys.record()).isEqualTo("deliveries/{web/}/record");
    assertThat(ApiJson.encode(begun).toStringUtf8()).isEqualTo(record);
    assertThat(
            keys.view(
                Map.of("record", record.getBytes(UTF_8), "instances/a", report.getBytes(UTF_8))))
        .isEqualTo(new DeliveryView(begun, Map.of("a", serving("old"))));
    assertThat(PrefixState.of(Map.of("a", new byte[] {'1'})).digest())
        .isEqualTo("5c1dd494bca7b0f3d853f075f136abfc");
    for (String bad : List.of("", "{\"format\":1}", record.replace(":1,", ":2,"))) {
      assertThatThrownBy(() -> keys.view(Map.of("record", bad.getBytes(UTF_8))))
          .hasMessageContaining("is damaged");
    }
  }
}
