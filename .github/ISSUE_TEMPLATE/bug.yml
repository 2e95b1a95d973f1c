name: Bug
description: Jangada does something other than its manual says.
body:
  - type: markdown
    attributes:
      value: Report a vulnerability privately, as SECURITY.md says. Remove passwords, keys and private data from what you paste here.
  - type: textarea
    id: behaviour
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce
      description: The commands or the code. For the simulator, the command in its report is enough.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `jangada version`, or the version of the library and the JDK.
    validations:
      required: true
  - type: textarea
    id: setup
    attributes:
      label: Setup
      description: The system, the package, the members' flags, the client, and the output of `jangada endpoint status --cluster -w table`.
  - type: textarea
    id: logs
    attributes:
      label: Logs of all members around that time
      render: text
