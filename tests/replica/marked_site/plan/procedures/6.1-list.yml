id: 6.1-list
order: 21
title: {en: The note is printed}
checks:
  6.1-list-A: [steps-in-order]
