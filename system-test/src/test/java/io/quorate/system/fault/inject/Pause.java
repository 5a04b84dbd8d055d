package io.quorate.system.fault.inject;

/** SIGSTOP: a process stands still, as in a long collection or on a machine that is being moved. */
final class Pause implements Fault {

  /** Chooses the process to pause. */
  interface Choice {
    String victim() throws InterruptedException, NoVictimException;
  }

  private final FaultContext context;
  private final Choice choice;
  private String victim = "";

  Pause(FaultContext context, Choice choice) {
    this.context = context;
    this.choice = choice;
  }

  @Override
  public String inject() throws Exception {
    victim = choice.victim();
    context.cluster().process(victim).suspend();
    return victim;
  }

  @Override
  public String heal() throws Exception {
    context.cluster().process(victim).resume();
    context.release(victim);
    return "";
  }
}
