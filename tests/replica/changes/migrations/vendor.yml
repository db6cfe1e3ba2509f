# For the site in tests/replica/vendors/activiti.
title: each task may belong to a ward
migration: {tool: tool, folder: vendor}
back: none
