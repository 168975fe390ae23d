/** The call sequences of ordinary JMS applications, measured on several providers side by side. */
package io.epona.perf.idiom;
