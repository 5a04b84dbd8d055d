package io.quorate.storage.data.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.platform.memory.RequestIdBudget;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two groups that share a node's memory for request ids. */
class RequestIdSharesTest {
  private static final int LARGE = 1;
  private static final int SMALL = 2;

  private static Operation put(int tenantId, int number) {
    return Operation.Idempotent.of(
        new RequestId(tenantId, number),
        new Operation.Put(tenantId, 0, 1, Condition.ALWAYS, new byte[1], new byte[1]));
  }

  private static void fill(MachineFixture group, int tenantId, int ids) {
    group.keepsRequestIds = true;
    group.apply(new Command.AssignShards(tenantId, 0, 0, 1, true));
    for (int from = 0; from < ids; from += 1_000) {
      group.apply(
          IntStream.range(from, from + 1_000)
              .mapToObj(number -> new Command.Data(put(tenantId, number)))
              .toArray(Command[]::new));
    }
  }

  @Test
  void onlyTheTenantAboveItsShareIsRejected(@TempDir Path first, @TempDir Path second) {
    MachineFixture source = new MachineFixture(first);
    MachineFixture target = new MachineFixture(second);
    fill(source, LARGE, 45_000);
    RequestIdBudget budget = new RequestIdBudget(source.machine().requests().indexBytes() * 5 / 3);
    fill(target, LARGE, 45_000);
    fill(target, SMALL, RequestIdBudget.GUARANTEED_IDS);

    try (RequestIdAdmission atTarget = new RequestIdAdmission(target.machine(), budget)) {
      atTarget.measure();
      try (RequestIdAdmission atSource = new RequestIdAdmission(source.machine(), budget)) {
        atSource.measure();

        assertThat(atTarget.refusalOf(put(SMALL, -1))).isNull();
        assertThat(atTarget.refusalOf(put(LARGE, -1))).isNotNull();
      }
      assertThat(atTarget.refusalOf(put(LARGE, -1))).isNull();
    }
  }
}
