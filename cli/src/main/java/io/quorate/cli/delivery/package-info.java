/** Delivers a change to the instances of a prefix in stages. See DESIGN.md. */
package io.quorate.cli.delivery;
