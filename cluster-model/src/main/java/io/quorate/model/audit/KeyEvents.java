package io.quorate.model.audit;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.SelectedKeys;
import io.quorate.model.access.Principal;
import io.quorate.proto.bytes.PercentEncoder;
import io.quorate.proto.key.KeyPrefix;
import io.vertx.core.net.SocketAddress;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Builds the audit events of actions on a tenant's keys. Pure. */
public final class KeyEvents {
  /** Keeps lines small; a longer key is cut, and ends with an ellipsis. */
  private static final int MAX_SHOWN_BYTES = 200;

  private static final Pattern TARGET = Pattern.compile("(key|prefix|pattern|range)/[ -~…]*");

  private KeyEvents() {}

  /** Whether a target names keys, which are percent-encoded already. */
  public static boolean isTarget(String target) {
    return TARGET.matcher(target).matches();
  }

  /** An event in the log of the actor's tenant, without a result. */
  public static AuditEvent.Builder of(Actor actor, String action, String target) {
    return AuditEvent.newBuilder()
        .setActor(actor)
        .setTenant(actor.getTenant())
        .setAction(action)
        .setTarget(target);
  }

  /** The actor of a request, without its request id. */
  public static Actor actor(Principal caller, @Nullable SocketAddress remote) {
    String address = remote == null ? null : remote.hostAddress();
    return Actor.newBuilder()
        .setTenant(caller.tenant())
        .setSubject(caller.subject())
        .setAddress(address == null ? "" : address)
        .build();
  }

  public static String key(byte[] key) {
    return "key/" + text(key);
  }

  public static String prefix(byte[] prefix) {
    return "prefix/" + text(prefix);
  }

  /** Names the first of several prefixes and patterns. The line's details have all. */
  public static String selection(SelectedKeys selected) {
    int others = selected.getPrefixesCount() + selected.getPatternsCount() - 1;
    String first =
        selected.getPrefixesCount() > 0
            ? prefix(selected.getPrefixes(0).toByteArray())
            : "pattern/" + text(selected.getPatterns(0).toByteArray());
    return others == 0 ? first : first + " and " + others + " more";
  }

  public static String range(byte[] start, byte[] end) {
    return Arrays.equals(KeyPrefix.end(start), end)
        ? prefix(start)
        : "range/" + text(start) + " " + text(end);
  }

  public static AuditRecord.Detail detail(String name, Object value) {
    return AuditRecord.Detail.newBuilder().setName(name).setValue(value.toString()).build();
  }

  /** Percent-encodes all but visible ASCII, since a key can hold any bytes. */
  private static String text(byte[] key) {
    String text = PercentEncoder.visible(Arrays.copyOf(key, Math.min(key.length, MAX_SHOWN_BYTES)));
    return key.length > MAX_SHOWN_BYTES ? text + "…" : text;
  }
}
