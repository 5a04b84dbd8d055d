package io.quorate.storage.background.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CutRecord;
import io.quorate.model.catalog.MoveCodec;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class CutRecordsTest {
  private static final String BUSY =
      "0a02080128013201073a02673142030a0107520f080112080a02673112020802520107";

  @Test
  void aRecordWithABusyTenantKeepsItsBytes() throws Exception {
    CutRecord.Builder record = CutRecord.newBuilder().addBusyTenants(7).addBusyGroups("g1");
    record.getChangedBuilder().addTenants(7);
    record.getCutBuilder().setAtMs(1).putGroups("g1", MoveCodec.point(2, 0)).addExcludedTenants(7);

    assertThat(HexFormat.of().formatHex(CutRecords.encode(record.build()))).isEqualTo(BUSY);
    assertThat(CutRecords.decode(HexFormat.of().parseHex(BUSY)))
        .isEqualTo(record.setIsPartial(true).build());
  }
}
