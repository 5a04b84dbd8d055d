package io.quorate.cli.cluster;

import io.quorate.cli.output.Table;
import io.quorate.client.admin.WorkShare;

/** The table of {@code cluster work} and {@code tenant work}. */
public final class WorkTable {
  private WorkTable() {}

  public static Table<WorkShare> create() {
    return Table.of(WorkShare.class)
        .text("GROUP", WorkShare::groupId)
        .text("TENANT", WorkShare::tenant)
        .number("SHARE %", WorkShare::sharePercent)
        .number("WORK/S", WorkShare::workPerSecond)
        .number("OPERATIONS/S", WorkShare::operationsPerSecond)
        .number("MEAN WAIT MS", WorkShare::meanWaitMs);
  }
}
