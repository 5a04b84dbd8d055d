package io.quorate.gateway.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.RevertScope;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.audit.PriorState;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeletionLookupTest {
  private static final RevertScope USERS =
      RevertScope.newBuilder().setKeys(ByteString.copyFromUtf8("users/")).build();

  private static AuditRecord line(String target, String position) {
    return AuditRecord.newBuilder()
        .setTarget(target)
        .addDetails(KeyEvents.detail("started_at", "2026-12-31T14:05:00.900Z"))
        .addDetails(KeyEvents.detail("position", position))
        .build();
  }

  @Test
  void onlyOverlappingDeletionsCountAndEachGroupReturnsToBeforeAllOfThem() {
    Stream<AuditRecord> lines =
        Stream.of(
            line("prefix/users/a", "g1:5,g2:9"),
            line("prefix/u", "g1:7,g2:8"),
            line("prefix/jobs/", "g1:1,g2:1"),
            line("ranges", "g1:2,g2:2"));
    assertThat(DeletionLookup.before(lines, USERS).map(PriorState::text)).contains("g1:5,g2:8");
  }

  @Test
  void deletionsOnBothSidesOfAMoveAreUndoneByTheirTime() {
    Stream<AuditRecord> lines =
        Stream.of(line("prefix/users/a", "g1:20"), line("prefix/users/b", "g1:5,g2:9"));
    assertThat(DeletionLookup.before(lines, USERS).map(PriorState::text))
        .contains("2026-12-31T14:05:00.900Z");
  }

  @Test
  void aLineOfAnEarlierVersionNamesNoState() {
    assertThat(
            DeletionLookup.before(
                Stream.of(AuditRecord.newBuilder().setTarget("prefix/users/").build()), USERS))
        .isEmpty();
  }
}
