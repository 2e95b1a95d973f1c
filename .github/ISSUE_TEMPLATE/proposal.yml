name: Proposal
description: A feature, or a change to the behaviour or the manual.
body:
  - type: textarea
    id: problem
    attributes:
      label: What are you trying to do, and what is in the way?
    validations:
      required: true
  - type: textarea
    id: change
    attributes:
      label: The change that you propose
      description: Say what etcd does in this case, and whether the change affects the API or stored data.
