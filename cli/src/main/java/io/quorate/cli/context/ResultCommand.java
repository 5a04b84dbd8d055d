package io.quorate.cli.context;

import java.util.concurrent.Callable;

/** A command that prints what a gateway returns. */
public abstract class ResultCommand extends ResultOptions implements Callable<Integer> {}
