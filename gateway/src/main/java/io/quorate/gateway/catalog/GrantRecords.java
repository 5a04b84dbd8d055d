package io.quorate.gateway.catalog;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.GrantInfo;
import io.quorate.client.admin.KeyGrant;
import io.quorate.internal.v1.GrantRecord;
import io.quorate.internal.v1.RoleRecord;
import java.util.List;

/** Converts the grants of roles between the API and the catalog. */
public final class GrantRecords {
  private GrantRecords() {}

  public static List<GrantRecord> of(List<KeyGrant> grants) {
    return grants.stream()
        .map(KeyGrant::info)
        .map(grant ->
            GrantRecord.newBuilder()
                .setRead(grant.read())
                .setWrite(grant.write())
                .setStart(ByteString.copyFrom(grant.start()))
                .setEnd(ByteString.copyFrom(grant.end()))
                .build())
        .toList();
  }

  public static List<KeyGrant> grantsOf(RoleRecord role) {
    return role.getGrantsList().stream()
        .map(grant ->
            new GrantInfo(
                grant.getRead(),
                grant.getWrite(),
                grant.getStart().toByteArray(),
                grant.getEnd().toByteArray()))
        .map(KeyGrant::of)
        .toList();
  }
}
