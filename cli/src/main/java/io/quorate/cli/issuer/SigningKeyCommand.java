package io.quorate.cli.issuer;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Table;
import io.quorate.client.admin.SigningKeyInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate signing-key}: the keys that sign users' tokens. */
@Command(
    name = "signing-key",
    header = "List and rotate the keys that sign tokens, as an operator.",
    footer = {"  quorate signing-key list", "  quorate signing-key rotate"})
public final class SigningKeyCommand extends CommandGroup {
  @Command(
      name = "list",
      header = "List the keys, newest first.",
      footer = "  quorate signing-key list")
  void list(@Mixin ResultOptions options) {
    Table<SigningKeyInfo> table =
        Table.of(SigningKeyInfo.class)
            .text("KEY", SigningKeyInfo::keyId)
            .text("STATE", SigningKeyInfo::state)
            .text("CREATED", SigningKeyInfo::createdAt)
            .text("SIGNS FROM", SigningKeyInfo::signsFrom)
            .text("MASTER KEY", SigningKeyInfo::masterKey);
    options.print(table, options.admin().signingKeys());
  }

  @Command(
      name = "rotate",
      header = "Rotate the signing key.",
      description = {
        "The new key is published before it signs, so that all verifiers know it. The old key",
        "verifies tokens for 12 more hours, until the last one has expired."
      },
      footer = {"  quorate signing-key rotate", "  quorate signing-key rotate --revoke-old"})
  void rotate(
      @Mixin ResultOptions options,
      @Option(
              names = "--publish-for",
              paramLabel = "TIME",
              description =
                  "How long the new key is published before it signs (default: 10m, or 1s with --revoke-old).")
          @Nullable String publishFor,
      @Option(
              names = "--revoke-old",
              description =
                  "After a leak: delete the old keys when the new one signs. All users have to log in"
                      + " again.")
          boolean revokeOld) {
    // The gateway waits a minute for the key's generation, and one attempt gets half of the time.
    options.defaultTimeout(130);
    options.print(
        options.admin().rotateSigningKey(publishFor, revokeOld),
        key -> key.keyId() + " signs from " + key.signsFrom());
  }
}
