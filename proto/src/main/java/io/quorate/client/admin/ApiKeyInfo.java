package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An API key, with which programs sign in. */
public record ApiKeyInfo(
    String id,
    String name,
    @Schema("The user whose permissions the key has") String username,
    @Schema("A subset of the user's roles; empty: all of them") List<String> roles,
    @Schema("The creator, as `tenant/user`") @Nullable String createdBy,
    @Schema(format = "date-time") @Nullable String createdAt,
    @Schema(value = "null: never", format = "date-time") @Nullable String expiresAt,
    @Schema(value = "Accurate to ten minutes", format = "date-time") @Nullable String lastUsedAt,
    @Nullable String lastAddress,
    @Schema("The key itself; shown once, when it is created")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable String apiKey) {

  public ApiKeyInfo {
    roles = Lists.copyOrEmpty(roles);
  }

  /** Secrets stay out of logs. */
  @Override
  public String toString() {
    return "ApiKeyInfo[" + id + "]";
  }
}
