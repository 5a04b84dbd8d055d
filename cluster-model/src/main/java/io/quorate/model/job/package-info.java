/**
 * What a stored job is: its description, and the resources that it claims. Gateways and storage
 * nodes share this view, and only the leader of {@code meta} changes jobs.
 *
 * <p>Code that must know whether some job is in its way asks {@link io.quorate.model.job.Claims},
 * and never tests for a kind of job. {@link io.quorate.model.job.Conflicts} is the table of which
 * claims exclude or wait for which. Pure.
 */
package io.quorate.model.job;
