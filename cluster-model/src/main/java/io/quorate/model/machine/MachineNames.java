package io.quorate.model.machine;

import io.netty.util.NetUtil;
import java.util.regex.Pattern;

/** The rules for the names that go into a machine's certificates and configuration. */
public final class MachineNames {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,31}");
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.-]{0,252}");

  private MachineNames() {}

  /** Whether a text can name a machine, a node or a cluster. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /** Whether a text is a DNS name or an IP address. */
  public static boolean isHost(String text) {
    return HOST.matcher(text).matches()
        || (text.matches("[0-9A-Fa-f:.]+") && NetUtil.isValidIpV6Address(text));
  }
}
