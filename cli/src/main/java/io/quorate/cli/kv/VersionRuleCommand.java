package io.quorate.cli.kv;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.identity.TenantOption;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Units;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.VersionRuleInfo;
import io.quorate.proto.op.VersionRules;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv version-rule}: manages the rules that keep versions of keys. */
@Command(
    name = "version-rule",
    header = "Keep versions beyond the history window, as an owner or operator.",
    footer = {"  quorate kv version-rule set config/ 10", "  quorate kv version-rule list"})
final class VersionRuleCommand extends CommandGroup {
  private static final Table<VersionRuleInfo> RULES =
      Table.of(VersionRuleInfo.class)
          .text("KEYS", rule -> RecordFormatter.prefix(rule.prefix()))
          .number("VERSIONS", VersionRuleInfo::versions);

  /** The rule that a command acts on. */
  static final class PrefixArgument extends KeyOption {
    @Parameters(index = "0", paramLabel = "PREFIX", description = "The keys.")
    String prefix;

    @Option(
        names = "--all-keys",
        preprocessor = EmptyPrefix.class,
        description = "All keys of the tenant, in place of PREFIX.")
    boolean allKeys;

    byte[] keys() {
      UsageChecks.check(
          allKeys == prefix.isEmpty(), "give either a PREFIX that is not empty, or --all-keys");
      return bytes(prefix);
    }
  }

  /** Lets {@code --all-keys} fill the position of PREFIX, so that VERSIONS keeps its own. */
  static final class EmptyPrefix implements IParameterPreprocessor {
    @Override
    @SuppressWarnings("JdkObsolete") // The interface has a Stack.
    public boolean preprocess(
        Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
      arguments.push("");
      return false;
    }
  }

  @Command(
      name = "set",
      header = "Set how many versions of the keys with a prefix are kept.",
      description = {
        "The rule with the longest prefix applies to a key. Kept versions count towards the quota's",
        "bytes. Keys that always expire keep no versions. A lower number applies at a key's",
        "next write."
      },
      footer = {
        "  quorate kv version-rule set config/ 10",
        "  quorate kv version-rule set config/cache/ 0",
        "  quorate kv version-rule set --all-keys 2"
      })
  void set(
      @Mixin ResultOptions options,
      @Mixin TenantOption scope,
      @Mixin PrefixArgument rule,
      @Parameters(
              index = "1",
              paramLabel = "VERSIONS",
              description =
                  "Up to 100, with the current version; 0 exempts the keys from a shorter prefix's rule.")
          int versions) {
    UsageChecks.check("VERSIONS", versions, 0, VersionRules.MAX_VERSIONS);
    byte[] keys = rule.keys();
    QuorateClient client = scope.client(options);
    options.print(
        client.admin().setVersionRule(scope.name(client), keys, versions),
        set ->
            "keeping "
                + Units.count(set.versions(), "version")
                + " for "
                + RecordFormatter.prefix(set.prefix()));
  }

  @Command(
      name = "list",
      header = "List the rules of a tenant.",
      footer = {
        "  quorate kv version-rule list",
        "  quorate kv version-rule list --tenant default"
      })
  void list(@Mixin ResultOptions options, @Mixin TenantOption scope) {
    QuorateClient client = scope.client(options);
    options.print(RULES, client.admin().versionRules(scope.name(client)));
  }

  @Command(
      name = "delete",
      header = "Remove the rule of a prefix.",
      description = "The versions that it has kept stay until `quorate kv purge` deletes them.",
      footer = "  quorate kv version-rule delete config/")
  void delete(
      @Mixin GatewayOptions options, @Mixin TenantOption scope, @Mixin PrefixArgument rule) {
    byte[] keys = rule.keys();
    QuorateClient client = scope.client(options);
    client.admin().deleteVersionRule(scope.name(client), keys);
  }
}
