/** Planners: pure functions from the catalog and the observed state to a plan and its steps. */
package io.quorate.storage.controller.plan;
