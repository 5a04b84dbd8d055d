/**
 * Planners: pure functions from the catalog and the observed state to a plan and its steps.
 * Gateways call them, so a plan needs no quorum of {@code meta}. Only servers use this package.
 */
@NullMarked
package io.quorate.model.plan;

import org.jspecify.annotations.NullMarked;
