package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys that sign users' tokens. */
public interface SigningKeyRequests {

  @AdminRoute(value = "GET /admin/v1/signing-keys", summary = "List the signing keys, newest first")
  record ListSigningKeys() implements AdminRequest<List<SigningKeyInfo>> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/signing-keys:rotate",
      summary = "Rotate the signing key",
      description =
          "The new key is published before it signs, so that all who verify tokens know it. The old"
              + " one verifies until its last token has expired. Keys rotate by themselves after 90"
              + " days.",
      status = 201)
  record RotateSigningKey(
      @Schema(
              value =
                  "How long it is published before it signs, from 1s to 7d; absent: 10m, or 1s with revoke_old",
              minimum = 1,
              format = Schema.TIME_SPAN)
          @Nullable String publishFor,
      @Schema(
              "Deletes older keys when this one signs, after a leak: all users have to log in again")
          @Nullable Boolean revokeOld)
      implements AdminRequest<SigningKeyInfo> {}
}
