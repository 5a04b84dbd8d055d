package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A user of a tenant. */
public record UserInfo(
    String username,
    String tenant,
    List<String> roles,
    @Schema("Can't sign in") boolean disabled,
    @Schema("It has no password and signs in by API keys") boolean serviceAccount,
    @Schema(format = "date-time") @Nullable String createdAt,
    @Schema(format = "date-time") @Nullable String passwordSetAt,
    @Schema(
            value = "If set, the one-time password must be changed before this time",
            format = "date-time")
        @Nullable String oneTimePasswordUntil,
    @Schema(
            "To be passed on to the user, who must choose another one by `POST /v1/auth/password`;"
                + " shown once")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable String oneTimePassword,
    @Schema("What the issuer calls the user. It is not unique, and users may be able to choose it")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable String displayName,
    @Schema("Why the block that was just set may miss the intended person")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable String warning,
    @Schema(
            value =
                "A deleted user had this name, so client certificates that are valid from an earlier time are rejected",
            format = "date-time")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable String certificatesFrom,
    @Schema(Schema.RIGHTS_TAG) @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String etag)
    implements Tagged {

  public UserInfo {
    roles = Lists.copyOrEmpty(roles);
  }

  /** Secrets stay out of logs. */
  @Override
  public String toString() {
    return "UserInfo[" + tenant + "/" + username + "]";
  }
}
