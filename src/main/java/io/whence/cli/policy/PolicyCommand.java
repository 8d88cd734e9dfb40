package io.whence.cli.policy;

import picocli.CommandLine.Command;

/** Groups the commands for policy files. */
@Command(
    name = "policy",
    description = "Check an access policy file without a server.",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = PolicyCheckCommand.class)
public final class PolicyCommand {}
