package io.quorate.gateway.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.MovedRoutes;
import io.quorate.proto.op.Outcome;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class UndoPositionTest {
  /** The position of a deletion that has one step in each of two shards. */
  private static Map<String, Long> position(MovedRoutes routes, long ofFirst, long ofSecond) {
    UndoPosition undo = new UndoPosition();
    undo.add(0, new Outcome.Deleted(ofFirst, 1, false));
    undo.add(1, new Outcome.Deleted(ofSecond, 1, false));
    return undo.revisions(routes.tenant());
  }

  @Test
  void aDeletionAfterAMoveHasTheRevisionsOfTheCurrentGroups() {
    assertThat(position(new MovedRoutes().move(1, 1, "g1", "g2", 200), 301, 206))
        .isEqualTo(Map.of("g1", 300L, "g2", 205L));
  }

  @Test
  void aDeletionAcrossAMoveHasAPositionBeforeIt() {
    assertThat(position(new MovedRoutes().move(0, 1, "g1", "g2", 200), 101, 206))
        .isEqualTo(Map.of("g1", 100L));
  }

  @Test
  void aTargetThatHadShardsBeforeIsReadBeforeTheHandover() {
    MovedRoutes routes = new MovedRoutes().move(1, 1, "g1", "g2", 50).move(0, 0, "g1", "g2", 200);
    assertThat(position(routes, 101, 206)).isEqualTo(Map.of("g1", 100L, "g2", 199L));
  }
}
