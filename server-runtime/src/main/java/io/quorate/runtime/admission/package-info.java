/** How nodes and gateways admit each other by their machines' keys. SECURITY.md has the rules. */
package io.quorate.runtime.admission;
