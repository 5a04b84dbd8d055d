package io.quorate.system.fault.inject;

import java.time.Duration;

/** The wall clock of a node, or of a gateway, jumps while it runs, and jumps back. */
final class ClockJump implements Fault {
  private final FaultContext context;
  private final Pause.Choice choice;
  private final Duration jump;
  private String victim = "";

  ClockJump(FaultContext context, Pause.Choice choice, Duration jump) {
    this.context = context;
    this.choice = choice;
    this.jump = jump;
  }

  @Override
  public String inject() throws Exception {
    victim = choice.victim();
    context.cluster().clock(victim).set(jump);
    return victim + " by " + jump;
  }

  @Override
  public String heal() throws Exception {
    context.cluster().clock(victim).set(Duration.ZERO);
    context.release(victim);
    return "";
  }
}
