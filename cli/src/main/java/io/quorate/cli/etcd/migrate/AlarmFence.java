package io.quorate.cli.etcd.migrate;

import io.quorate.cli.CliException;
import io.quorate.etcd.v3.AlarmRequest;
import io.quorate.etcd.v3.AlarmResponse;
import io.quorate.etcd.v3.AlarmType;
import io.quorate.etcd.v3.HeaderResponse;
import java.util.List;

/**
 * Stops a whole etcd with the alarm CORRUPT. It is replicated, survives restarts, and rejects all
 * writes of all users, while reads and watches continue. NOSPACE would still allow deletions.
 *
 * @param member names no real member, so that the alarm is distinct from a real one, and from that
 *     of another migration
 */
record AlarmFence(long member) implements Fence {
  /** The upper half of such an id: "quor" in ASCII. */
  private static final long MARK = 0x71756f72L;

  static AlarmFence of(String migrationId) {
    return new AlarmFence((MARK << 32) | Integer.toUnsignedLong(migrationId.hashCode()));
  }

  /** Rejects an etcd that is corrupt, or that another migration has fenced. */
  static void requireNone(Source source) {
    AlarmResponse alarms =
        source.call("Maintenance/Alarm", AlarmRequest.getDefaultInstance(), AlarmResponse.parser());
    for (AlarmResponse.Alarm alarm : alarms.getAlarmsList()) {
      if (alarm.getAlarm() == AlarmType.CORRUPT) {
        throw CliException.conflict(
            (alarm.getMemberID() >>> 32) == MARK
                ? "another migration has fenced this etcd; give its file as --state, or lift the fence with: etcdctl alarm disarm"
                : "etcd reports that its member %s is corrupt; repair that first"
                    .formatted(Long.toHexString(alarm.getMemberID())));
      }
    }
  }

  @Override
  public void raise(Source source) {
    set(source, AlarmRequest.Action.ACTIVATE);
  }

  @Override
  public void verify(Source source, Prefix prefix) {
    Fence.probe(
        (method, request) -> source.call(method, request, HeaderResponse.parser()),
        prefix,
        List.of(),
        "corrupt cluster");
  }

  @Override
  public void lift(Source source) {
    set(source, AlarmRequest.Action.DEACTIVATE);
  }

  private void set(Source source, AlarmRequest.Action action) {
    source.change(
        "Maintenance/Alarm",
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(member)
            .setAlarm(AlarmType.CORRUPT));
  }

  @Override
  public String describe() {
    return "the alarm CORRUPT, which stops all writes";
  }
}
