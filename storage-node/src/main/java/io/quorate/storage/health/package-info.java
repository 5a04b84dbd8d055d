/** Node health: readiness, reported node states, and findings with remedies for operators. */
package io.quorate.storage.health;
